\set restaurant random_zipfian(1, 2500, 1.05)
\set diner random_exponential(1, 120000, 3)
\set day random_exponential(0, 13, 3)
\set party random_exponential(2, 7, 3)
INSERT INTO waitlist (restaurant_id, diner_id, day, party_size)
VALUES (:restaurant, :diner, date '2025-06-01' + :day::int, :party);
