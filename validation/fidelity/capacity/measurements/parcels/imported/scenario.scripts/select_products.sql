-- name: select_products
SELECT id, name, price
FROM products
WHERE terms @@ plainto_tsquery($1, $2 || $3::text)
ORDER BY price
LIMIT 20;
