-- name: select_ledger
SELECT count(*), sum(amount)
FROM ledger
WHERE merchant_id = $1 AND booked_at > now() - $2::interval;
