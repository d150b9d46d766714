\set issues_key random_exponential(1, 125000, 92)
\set issues_key2 125000 + random_exponential(1, 125000, 92)
BEGIN;
-- name: update_issues
UPDATE issues SET assignee_id = $1, updated_at = now() WHERE id = :issues_key;
-- name: update_issues_2
UPDATE issues
SET comment_count = comment_count + $1, updated_at = now()
WHERE id = :issues_key2;
-- name: insert_comments
INSERT INTO comments (issue_id, author_id, body, created_at)
VALUES (:issues_key, $1, $2, now());
-- name: insert_events
INSERT INTO events (issue_id, actor_id, kind, created_at) VALUES ($1, $2, $3, now());
COMMIT;
