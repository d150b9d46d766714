BEGIN;
-- name: update_restaurants
UPDATE restaurants
SET review_count = review_count + $1, star_total = star_total + $2
WHERE id = $3;
-- name: insert_reviews
INSERT INTO reviews (restaurant_id, diner_id, stars, body)
VALUES ($1, $2, $3, repeat($4, $5));
COMMIT;
