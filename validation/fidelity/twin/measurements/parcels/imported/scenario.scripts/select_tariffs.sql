-- name: select_tariffs
SELECT c.name, min(t.price)
FROM tariffs t
JOIN carriers c ON c.id = t.carrier_id
WHERE t.zone = $1 AND t.max_grams >= $2
GROUP BY c.name
ORDER BY 2
LIMIT 3;
