-- name: select_shipments_5
SELECT s.id, s.status, r.name
FROM shipments s
JOIN recipients r ON r.id = s.recipient_id
WHERE s.merchant_id = $1
ORDER BY s.created_at DESC
LIMIT 30;
