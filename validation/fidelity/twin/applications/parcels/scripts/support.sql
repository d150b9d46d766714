\set recipient 1 + int(99999 * pow(random(0, 999999) / 1000000.0, 2))
\set shipment 300000 - int(150000 * pow(random(0, 999999) / 1000000.0, 4))
SELECT id, status, created_at FROM shipments WHERE recipient_id = :recipient
ORDER BY created_at DESC LIMIT 10;
SELECT p.name, l.quantity FROM shipment_lines l JOIN products p ON p.id = l.product_id
WHERE l.shipment_id = :shipment;
SELECT reason, refund FROM returns WHERE shipment_id = :shipment;
