BEGIN;
-- name: select_menu_items
SELECT name, price_cents FROM menu_items WHERE restaurant_id = $1 ORDER BY position;
-- name: select_restaurants_3
SELECT r.name, r.details, n.name, n.city
FROM restaurants r
JOIN neighborhoods n ON n.id = r.neighborhood_id
WHERE r.id = $1;
-- name: select_reviews
SELECT v.stars, v.body, d.name
FROM reviews v
JOIN diners d ON d.id = v.diner_id
WHERE v.restaurant_id = $1
ORDER BY v.created_at DESC
LIMIT 5;
-- name: select_slots
SELECT hour, seats - seats_taken AS free
FROM slots
WHERE restaurant_id = $1 AND day = $2::date + $3::int
ORDER BY hour;
COMMIT;
