BEGIN;
-- name: select_restaurants_2
SELECT r.id, r.name, r.cuisine, r.star_total::numeric / nullif(r.review_count, $1) AS rating
FROM restaurants r
JOIN slots s ON s.restaurant_id = r.id
WHERE r.neighborhood_id = $2 AND s.day = $3::date + $4::int AND s.hour = $5 AND s.seats -
  s.seats_taken >= $6
ORDER BY rating DESC NULLS LAST
LIMIT 15;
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
