\set shipment 300000 - int(150000 * pow(random(0, 999999) / 1000000.0, 4))
SELECT s.status, s.reference, c.name, r.name, m.name
FROM shipments s JOIN carriers c ON c.id = s.carrier_id
  JOIN recipients r ON r.id = s.recipient_id JOIN merchants m ON m.id = s.merchant_id
WHERE s.id = :shipment;
SELECT d.city, n.scanned_at FROM scans n JOIN depots d ON d.id = n.depot_id
WHERE n.shipment_id = :shipment ORDER BY n.scanned_at DESC LIMIT 10;
