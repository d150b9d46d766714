\set merchant random_zipfian(1, 500, 1.01)
SELECT s.id, s.status, r.name FROM shipments s JOIN recipients r ON r.id = s.recipient_id
WHERE s.merchant_id = :merchant ORDER BY s.created_at DESC LIMIT 30;
SELECT count(*), sum(amount) FROM ledger
WHERE merchant_id = :merchant AND booked_at > now() - interval '14 days';
SELECT balance FROM accounts WHERE merchant_id = :merchant;
