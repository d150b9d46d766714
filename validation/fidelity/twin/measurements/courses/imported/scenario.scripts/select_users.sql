-- name: select_users
SELECT id, email, name FROM users WHERE id = $1 LIMIT 1;
