-- name: select_shipment_lines
SELECT p.name, l.quantity
FROM shipment_lines l
JOIN products p ON p.id = l.product_id
WHERE l.shipment_id = $1;
