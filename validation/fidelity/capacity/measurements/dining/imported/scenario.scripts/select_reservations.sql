BEGIN;
-- name: select_reservations
SELECT b.hour, b.party_size, b.note, d.name, coalesce(g.visits, $1) AS visits
FROM reservations b
JOIN diners d ON d.id = b.diner_id
LEFT JOIN guest_book g ON g.restaurant_id = b.restaurant_id AND g.diner_id = b.diner_id
WHERE b.restaurant_id = $2 AND b.day = $3::date + $4::int AND b.status <> $5
ORDER BY b.hour;
-- name: select_waitlist
SELECT diner_id, party_size
FROM waitlist
WHERE restaurant_id = $1 AND day = $2::date + $3::int
ORDER BY created_at;
COMMIT;
