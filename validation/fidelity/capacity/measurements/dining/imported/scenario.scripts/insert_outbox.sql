-- name: insert_outbox
INSERT INTO outbox (reservation_id, template) VALUES ($1, $2);
