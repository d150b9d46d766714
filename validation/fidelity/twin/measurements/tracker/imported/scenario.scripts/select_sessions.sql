-- name: select_sessions
SELECT user_id FROM sessions WHERE id = $1 AND expires_at > now();
