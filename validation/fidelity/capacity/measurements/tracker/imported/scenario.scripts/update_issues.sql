\set issues_key random_exponential(1, 250000, 170)
BEGIN;
-- name: update_issues_2
UPDATE issues
SET comment_count = comment_count + $1, updated_at = now()
WHERE id = :issues_key;
-- name: insert_comments
INSERT INTO comments (issue_id, author_id, body, created_at)
VALUES (:issues_key, $1, $2, now());
\repeat 2.225
  -- name: insert_issue_labels
  INSERT INTO issue_labels (issue_id, label_id) VALUES ($1, $2);
\endrepeat
-- name: insert_jobs
INSERT INTO jobs (issue_id, state, attempts, run_at) VALUES ($1, $2, $3, now());
COMMIT;
