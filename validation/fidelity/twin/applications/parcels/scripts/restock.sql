\set product random_zipfian(1, 39000, 1.01)
\set depot random(1, 3)
INSERT INTO stock (product_id, depot_id, quantity) VALUES (:product, :depot, 50)
ON CONFLICT (product_id, depot_id) DO UPDATE SET quantity = stock.quantity + excluded.quantity;
