\set recipe random_zipfian(1, 10000, 1.01)
BEGIN;
INSERT INTO reviews (recipe_id, stars, body) VALUES (:recipe, 4, repeat('tasty ', 16));
UPDATE recipes SET reviews = reviews + 1 WHERE id = :recipe;
INSERT INTO mails (recipe_id) VALUES (:recipe);
COMMIT;
