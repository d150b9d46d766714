\set recipe random_zipfian(1, 10000, 1.01)
SELECT r.method, c.name FROM recipes r JOIN cooks c ON c.id = r.cook_id WHERE r.id = :recipe;
SELECT stars, body FROM reviews WHERE recipe_id = :recipe ORDER BY id DESC LIMIT 5;
