\set product random_zipfian(1, 39000, 1.01)
\set zone random(1, 20)
SELECT p.grams, sum(k.quantity) AS available FROM products p JOIN stock k ON k.product_id = p.id
WHERE p.id = :product GROUP BY p.grams \gset
SELECT c.name, min(t.price) FROM tariffs t JOIN carriers c ON c.id = t.carrier_id
WHERE t.zone = :zone AND t.max_grams >= :grams GROUP BY c.name ORDER BY 2 LIMIT 3;
