\set reservation random(362001, 388000)
BEGIN;
SELECT restaurant_id AS restaurant, day - date '2025-06-01' AS day, hour, party_size AS party,
  (status = 'booked')::int AS booked
FROM reservations WHERE id = :reservation FOR UPDATE \gset
\if :booked
UPDATE reservations SET status = 'cancelled' WHERE id = :reservation;
UPDATE slots SET seats_taken = greatest(seats_taken - :party, 0)
WHERE restaurant_id = :restaurant AND day = date '2025-06-01' + :day::int AND hour = :hour;
INSERT INTO outbox (reservation_id, template) VALUES (:reservation, 'cancellation');
\endif
COMMIT;
