-- A full slot updates no row, and the transaction then books nothing.
\set restaurant random_exponential(1, 2500, 5)
\set diner random_exponential(1, 120000, 3)
\set day random_exponential(0, 13, 3)
\set hour random_gaussian(17, 22, 2.5)
\set party random_exponential(2, 7, 3)
BEGIN;
WITH held AS (
  UPDATE slots SET seats_taken = seats_taken + :party
  WHERE restaurant_id = :restaurant AND day = date '2025-06-01' + :day::int AND hour = :hour
    AND seats - seats_taken >= :party
  RETURNING 1
)
SELECT count(*) AS held FROM held \gset
\if :held > 0
INSERT INTO reservations (restaurant_id, diner_id, day, hour, party_size, status, channel)
VALUES (:restaurant, :diner, date '2025-06-01' + :day::int, :hour, :party, 'booked', 'app')
RETURNING id AS reservation \gset
INSERT INTO outbox (reservation_id, template) VALUES (:reservation, 'confirmation');
\endif
COMMIT;
