-- Runs in autocommit: each statement commits separately.
\set reservation random(360001, 388000)
UPDATE reservations SET status = 'seated' WHERE id = :reservation
RETURNING restaurant_id AS restaurant, diner_id AS diner \gset
INSERT INTO guest_book (restaurant_id, diner_id, visits, last_visit)
VALUES (:restaurant, :diner, 1, date '2025-06-01')
ON CONFLICT (restaurant_id, diner_id)
DO UPDATE SET visits = guest_book.visits + 1, last_visit = excluded.last_visit;
UPDATE diners SET points = points + 100, last_seen_at = now() WHERE id = :diner;
