-- name: insert_stock
INSERT INTO stock (product_id, depot_id, quantity)
VALUES ($1, $2, $3) ON CONFLICT (product_id, depot_id) DO UPDATE
SET quantity = stock.quantity + excluded.quantity;
