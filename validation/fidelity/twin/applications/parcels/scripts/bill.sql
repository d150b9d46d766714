-- Takes one charge for each that ship adds, so the backlog stays near 2,000.
BEGIN;
UPDATE charges SET billed_at = now()
WHERE id = (
  SELECT id FROM charges WHERE billed_at IS NULL ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED
)
RETURNING shipment_id AS shipment \gset
SELECT merchant_id AS merchant, fee FROM shipments WHERE id = :shipment \gset
INSERT INTO ledger (merchant_id, shipment_id, amount, booked_at)
VALUES (:merchant, :shipment, :fee, now());
UPDATE accounts SET balance = balance - :fee WHERE merchant_id = :merchant;
COMMIT;
