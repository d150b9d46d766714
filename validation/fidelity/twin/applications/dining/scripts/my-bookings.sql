\set diner random_exponential(1, 120000, 3)
SELECT id, name, points FROM diners WHERE email = 'diner' || :diner::text || '@example.com';
SELECT b.id, b.day, b.hour, b.status, r.name
FROM reservations b JOIN restaurants r ON r.id = b.restaurant_id
WHERE b.diner_id = :diner ORDER BY b.day DESC LIMIT 10;
