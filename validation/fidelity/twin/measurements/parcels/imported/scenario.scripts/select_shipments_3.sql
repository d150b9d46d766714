-- name: select_shipments_4
SELECT p.name, sum(l.quantity * p.price) AS revenue
FROM shipments s
JOIN shipment_lines l ON l.shipment_id = s.id
JOIN products p ON p.id = l.product_id
WHERE s.merchant_id = $1 AND s.created_at BETWEEN now() - $2::interval AND now() -
  $3::interval
GROUP BY p.name
ORDER BY revenue DESC
LIMIT 20;
