-- name: insert_waitlist
INSERT INTO waitlist (restaurant_id, diner_id, day, party_size)
VALUES ($1, $2, $3::date + $4::int, $5);
