BEGIN;
-- name: insert_charges
INSERT INTO charges (shipment_id) VALUES ($1);
-- name: insert_shipments
INSERT INTO shipments (merchant_id, recipient_id, carrier_id, status, fee, reference,
  created_at)
VALUES ($1, $2, $3, $4, $5, md5(random()::text), now())
RETURNING id AS shipment;
COMMIT;
