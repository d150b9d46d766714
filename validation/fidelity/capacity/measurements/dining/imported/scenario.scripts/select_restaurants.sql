-- name: select_restaurants
SELECT date_trunc($1, b.day::timestamp) AS week, r.cuisine, sum(b.party_size) FILTER (WHERE
  b.status = $2) AS covers, avg((b.status = $3)::int) AS no_show_rate, count(DISTINCT
  b.diner_id) AS diners
FROM restaurants r
JOIN reservations b ON b.restaurant_id = r.id
WHERE r.neighborhood_id = $4 AND b.day >= $5::date AND b.day < $6::date
GROUP BY 1, 2
ORDER BY 1, 2;
