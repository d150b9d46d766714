\set stock_product_id random(1, 40080)
BEGIN;
\if random(1, 1000) <= 96
  -- name: insert_stock
  INSERT INTO stock (product_id, depot_id, quantity)
  VALUES (:stock_product_id, $1, $2) ON CONFLICT (product_id, depot_id) DO UPDATE
  SET quantity = stock.quantity + excluded.quantity;
\endif
-- name: update_stock
UPDATE stock
SET quantity = quantity - $1
WHERE product_id = :stock_product_id AND depot_id = $2;
-- name: insert_shipment_lines
INSERT INTO shipment_lines (shipment_id, line, product_id, quantity) VALUES ($1, $2, $3, $4);
COMMIT;
