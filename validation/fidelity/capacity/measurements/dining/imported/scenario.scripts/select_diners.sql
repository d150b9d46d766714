BEGIN;
-- name: select_diners
SELECT id, name, points FROM diners WHERE email = $1 || $2::text || $3;
-- name: select_reservations_2
SELECT b.id, b.day, b.hour, b.status, r.name
FROM reservations b
JOIN restaurants r ON r.id = b.restaurant_id
WHERE b.diner_id = $1
ORDER BY b.day DESC
LIMIT 10;
COMMIT;
