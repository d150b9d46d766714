BEGIN;
-- name: select_diners
SELECT id, name, points FROM diners WHERE email = $1 || $2::text || $3;
-- name: select_restaurants_2
SELECT r.id, r.name, r.cuisine, r.star_total::numeric / nullif(r.review_count, $1) AS rating
FROM restaurants r
JOIN slots s ON s.restaurant_id = r.id
WHERE r.neighborhood_id = $2 AND s.day = $3::date + $4::int AND s.hour = $5 AND s.seats -
  s.seats_taken >= $6
ORDER BY rating DESC NULLS LAST
LIMIT 15;
-- name: select_reservations_2
SELECT b.id, b.day, b.hour, b.status, r.name
FROM reservations b
JOIN restaurants r ON r.id = b.restaurant_id
WHERE b.diner_id = $1
ORDER BY b.day DESC
LIMIT 10;
COMMIT;
