\set projects_key random_exponential(1, 2000, 67)
BEGIN;
-- name: select_api_tokens
SELECT id, user_id FROM api_tokens WHERE digest = $1;
\if random(1, 1000) <= 874
  -- name: select_api_tokens
  SELECT id, user_id FROM api_tokens WHERE digest = $1;
\endif
-- name: select_issues
SELECT count(*) FROM issues WHERE project_id = :projects_key AND state = $1;
\if random(1, 1000) <= 874
  -- name: select_issues
  SELECT count(*) FROM issues WHERE project_id = $1 AND state = $2;
\endif
-- name: update_projects
UPDATE projects SET issue_count = issue_count + $1 WHERE id = :projects_key;
-- name: insert_issues
INSERT INTO issues (project_id, author_id, state, title, fields, comment_count, created_at,
  updated_at)
VALUES (:projects_key, $1, $2, $3, jsonb_build_object($4, $5::int, $6, $7), $8, now(), now())
RETURNING id AS issue \gset new_issues_
-- name: insert_jobs
INSERT INTO jobs (issue_id, state, attempts, run_at) VALUES ($1, $2, $3, now());
-- name: update_issues
UPDATE issues SET assignee_id = $1, updated_at = now() WHERE id = :new_issues_issue;
COMMIT;
