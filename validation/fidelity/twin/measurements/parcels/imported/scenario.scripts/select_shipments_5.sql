-- name: select_shipments_6
SELECT s.status, s.reference, c.name, r.name, m.name
FROM shipments s
JOIN carriers c ON c.id = s.carrier_id
JOIN recipients r ON r.id = s.recipient_id
JOIN merchants m ON m.id = s.merchant_id
WHERE s.id = $1;
