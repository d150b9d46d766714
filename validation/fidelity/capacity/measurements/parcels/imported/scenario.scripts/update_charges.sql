BEGIN;
-- name: update_charges
UPDATE charges
SET billed_at = now()
WHERE id = ( SELECT id
  FROM charges
  WHERE billed_at IS NULL
  ORDER BY id
  LIMIT 1 FOR UPDATE SKIP LOCKED )
RETURNING shipment_id AS shipment;
-- name: select_shipments_3
SELECT merchant_id AS merchant, fee FROM shipments WHERE id = $1;
-- name: insert_ledger
INSERT INTO ledger (merchant_id, shipment_id, amount, booked_at) VALUES ($1, $2, $3, now());
-- name: update_accounts
UPDATE accounts SET balance = balance - $1 WHERE merchant_id = $2;
COMMIT;
