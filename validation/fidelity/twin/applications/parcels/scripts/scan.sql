\set age random_exponential(0, 5000, 4)
\set depot random_zipfian(1, 60, 1.01)
SELECT max(id) AS newest FROM shipments \gset
\set shipment :newest - :age
BEGIN;
UPDATE shipments SET status = 'in transit', scanned_at = now() WHERE id = :shipment;
INSERT INTO scans (shipment_id, depot_id, scanned_at) VALUES (:shipment, :depot, now());
COMMIT;
