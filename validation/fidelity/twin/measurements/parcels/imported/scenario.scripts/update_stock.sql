\set stock_product_id random(1, 40080)
\set stock_depot_id random(1, 1)
\set stock_depot_id2 random(2, 3)
BEGIN;
-- name: update_stock
UPDATE stock
SET quantity = quantity - $1
WHERE product_id = :stock_product_id AND depot_id = :stock_depot_id;
\if random(1, 1000) <= 858
  -- name: update_stock
  UPDATE stock
  SET quantity = quantity - $1
  WHERE product_id = :stock_product_id AND depot_id = :stock_depot_id2;
\endif
-- name: insert_charges
INSERT INTO charges (shipment_id) VALUES ($1);
-- name: insert_shipments
INSERT INTO shipments (merchant_id, recipient_id, carrier_id, status, fee, reference,
  created_at)
VALUES ($1, $2, $3, $4, $5, md5(random()::text), now())
RETURNING id AS shipment \gset new_shipments_
-- name: insert_shipment_lines
INSERT INTO shipment_lines (shipment_id, line, product_id, quantity)
VALUES (:new_shipments_shipment, $1, $2, $3);
\if random(1, 1000) <= 858
  -- name: insert_shipment_lines
  INSERT INTO shipment_lines (shipment_id, line, product_id, quantity)
  VALUES (:new_shipments_shipment, $1, $2, $3);
\endif
COMMIT;
