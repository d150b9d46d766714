-- Products are locked in ascending order, which rules out deadlocks.
\set merchant random_zipfian(1, 500, 1.01)
\set recipient 1 + int(99999 * pow(random(0, 999999) / 1000000.0, 2))
\set product random_zipfian(1, 39000, 1.01)
\set carrier random_zipfian(1, 8, 1.01)
\set depot random(1, 3)
\set lines random_zipfian(1, 4, 1.01)
BEGIN;
INSERT INTO shipments (merchant_id, recipient_id, carrier_id, status, fee, reference, created_at)
VALUES (:merchant, :recipient, :carrier, 'packed', 7.50, md5(random()::text), now())
RETURNING id AS shipment \gset
\set line 1
INSERT INTO shipment_lines (shipment_id, line, product_id, quantity)
VALUES (:shipment, :line, :product, 1);
UPDATE stock SET quantity = quantity - 1 WHERE product_id = :product AND depot_id = :depot;
\if :lines >= 2
\set line 2
\set product :product + random_zipfian(1, 300, 1.01)
INSERT INTO shipment_lines (shipment_id, line, product_id, quantity)
VALUES (:shipment, :line, :product, 1);
UPDATE stock SET quantity = quantity - 1 WHERE product_id = :product AND depot_id = :depot;
\endif
\if :lines >= 3
\set line 3
\set product :product + random_zipfian(1, 300, 1.01)
INSERT INTO shipment_lines (shipment_id, line, product_id, quantity)
VALUES (:shipment, :line, :product, 1);
UPDATE stock SET quantity = quantity - 1 WHERE product_id = :product AND depot_id = :depot;
\endif
\if :lines >= 4
\set line 4
\set product :product + random_zipfian(1, 300, 1.01)
INSERT INTO shipment_lines (shipment_id, line, product_id, quantity)
VALUES (:shipment, :line, :product, 1);
UPDATE stock SET quantity = quantity - 1 WHERE product_id = :product AND depot_id = :depot;
\endif
INSERT INTO charges (shipment_id) VALUES (:shipment);
COMMIT;
