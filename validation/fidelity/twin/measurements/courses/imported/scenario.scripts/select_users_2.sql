-- name: select_users_2
SELECT id, name, last_seen_at FROM users WHERE email = $1 || $2 || $3 LIMIT 1;
