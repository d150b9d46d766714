\set restaurant random_exponential(1, 2500, 4)
\set day random_exponential(0, 13, 6)
SELECT b.hour, b.party_size, b.note, d.name, coalesce(g.visits, 0) AS visits
FROM reservations b JOIN diners d ON d.id = b.diner_id
  LEFT JOIN guest_book g ON g.restaurant_id = b.restaurant_id AND g.diner_id = b.diner_id
WHERE b.restaurant_id = :restaurant AND b.day = date '2025-06-01' + :day::int
  AND b.status <> 'cancelled'
ORDER BY b.hour;
SELECT diner_id, party_size FROM waitlist
WHERE restaurant_id = :restaurant AND day = date '2025-06-01' + :day::int ORDER BY created_at;
