BEGIN;
-- name: update_shipments
UPDATE shipments SET status = $1, scanned_at = now() WHERE id = $2;
-- name: insert_scans
INSERT INTO scans (shipment_id, depot_id, scanned_at) VALUES ($1, $2, now());
COMMIT;
