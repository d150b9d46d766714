\set restaurant random_zipfian(1, 2500, 1.05)
\set day random_exponential(0, 13, 3)
SELECT r.name, r.details, n.name, n.city
FROM restaurants r JOIN neighborhoods n ON n.id = r.neighborhood_id WHERE r.id = :restaurant;
SELECT name, price_cents FROM menu_items WHERE restaurant_id = :restaurant ORDER BY position;
SELECT hour, seats - seats_taken AS free FROM slots
WHERE restaurant_id = :restaurant AND day = date '2025-06-01' + :day::int ORDER BY hour;
SELECT v.stars, v.body, d.name FROM reviews v JOIN diners d ON d.id = v.diner_id
WHERE v.restaurant_id = :restaurant ORDER BY v.created_at DESC LIMIT 5;
