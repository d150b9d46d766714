-- name: select_reservations_3
SELECT restaurant_id AS restaurant, day - $1::date AS day, hour, party_size AS party, (status
  = $2)::int AS booked
FROM reservations
WHERE id = $3 FOR UPDATE;
