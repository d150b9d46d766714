-- name: select_accounts
SELECT balance FROM accounts WHERE merchant_id = $1;
