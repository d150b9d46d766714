-- name: select_shipments
SELECT id, status, created_at
FROM shipments
WHERE recipient_id = $1
ORDER BY created_at DESC
LIMIT 10;
