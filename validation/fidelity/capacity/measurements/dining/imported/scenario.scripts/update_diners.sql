\set new_reservations_reservation random(1, 388000)
\set diners_key random(1, 120000)
BEGIN;
-- name: update_diners
UPDATE diners SET points = points + $1, last_seen_at = now() WHERE id = :diners_key;
-- name: insert_guest_book
INSERT INTO guest_book (restaurant_id, diner_id, visits, last_visit)
VALUES ($1, $2, $3, $4::date) ON CONFLICT (restaurant_id, diner_id) DO UPDATE
SET visits = guest_book.visits + $5, last_visit = excluded.last_visit;
\if random(1, 1000) <= 284
  -- name: update_slots
  UPDATE slots
  SET seats_taken = greatest(seats_taken - $1, $2)
  WHERE restaurant_id = $3 AND day = $4::date + $5::int AND hour = $6;
\endif
-- name: insert_reservations
INSERT INTO reservations (restaurant_id, diner_id, day, hour, party_size, status, channel)
VALUES ($1, :diners_key, $2::date + $3::int, $4, $5, $6, $7)
RETURNING id AS reservation;
\if random(1, 1000) <= 449
  -- name: insert_reservations
  INSERT INTO reservations (restaurant_id, diner_id, day, hour, party_size, status, channel)
  VALUES ($1, $2, $3::date + $4::int, $5, $6, $7, $8)
  RETURNING id AS reservation \gset new_reservations_
\endif
\if random(1, 1000) <= 284
  -- name: update_reservations
  UPDATE reservations SET status = $1 WHERE id = :new_reservations_reservation;
\endif
-- name: update_reservations_2
UPDATE reservations
SET status = $1
WHERE id = :new_reservations_reservation
RETURNING restaurant_id AS restaurant, diner_id AS diner;
COMMIT;
