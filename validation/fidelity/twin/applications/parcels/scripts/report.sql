\set merchant random_zipfian(1, 10, 1.01)
SELECT p.name, sum(l.quantity * p.price) AS revenue
FROM shipments s JOIN shipment_lines l ON l.shipment_id = s.id
  JOIN products p ON p.id = l.product_id
WHERE s.merchant_id = :merchant
  AND s.created_at BETWEEN now() - interval '31 days' AND now() - interval '1 day'
GROUP BY p.name ORDER BY revenue DESC LIMIT 20;
