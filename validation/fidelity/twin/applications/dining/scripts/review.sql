\set restaurant random_zipfian(1, 2500, 1.05)
\set diner random_exponential(1, 120000, 3)
\set stars 6 - random_exponential(1, 5, 3)
BEGIN;
INSERT INTO reviews (restaurant_id, diner_id, stars, body)
VALUES (:restaurant, :diner, :stars, repeat('Good food and friendly staff. ', 5));
UPDATE restaurants SET review_count = review_count + 1, star_total = star_total + :stars
WHERE id = :restaurant;
COMMIT;
