\set brand 3 + random_zipfian(1, 297, 1.01)
SELECT id, name, price FROM products
WHERE terms @@ plainto_tsquery('simple', 'brand' || :brand::text) ORDER BY price LIMIT 20;
