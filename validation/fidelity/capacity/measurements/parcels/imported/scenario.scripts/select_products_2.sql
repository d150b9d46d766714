-- name: select_products_2
SELECT p.grams, sum(k.quantity) AS available
FROM products p
JOIN stock k ON k.product_id = p.id
WHERE p.id = $1
GROUP BY p.grams;
