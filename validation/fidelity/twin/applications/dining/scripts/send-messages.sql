-- Takes up to two messages, so the workers keep up and some polls find the queue empty.
WITH taken AS (
  DELETE FROM outbox
  WHERE id IN (SELECT id FROM outbox ORDER BY id LIMIT 2 FOR UPDATE SKIP LOCKED)
  RETURNING id, reservation_id, template
)
INSERT INTO sent_messages (id, reservation_id, recipient, template)
SELECT t.id, t.reservation_id, d.email, t.template
FROM taken t JOIN reservations b ON b.id = t.reservation_id JOIN diners d ON d.id = b.diner_id;
