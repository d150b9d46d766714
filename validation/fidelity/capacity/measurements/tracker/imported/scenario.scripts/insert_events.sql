BEGIN;
-- name: insert_events
INSERT INTO events (issue_id, actor_id, kind, created_at) VALUES ($1, $2, $3, now());
COMMIT;
