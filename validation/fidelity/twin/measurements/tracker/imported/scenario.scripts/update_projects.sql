\set claimed_jobs_job 0
\set projects_key random_exponential(1, 2000, 66)
BEGIN;
-- name: select_jobs
SELECT id AS job, issue_id AS issue
FROM jobs
WHERE state = $1
ORDER BY run_at
LIMIT 1 FOR UPDATE SKIP LOCKED \aset claimed_jobs_
-- name: select_api_tokens
SELECT id, user_id FROM api_tokens WHERE digest = $1;
-- name: select_issues_4
SELECT i.title, u.email FROM issues i JOIN users u ON u.id = i.author_id WHERE i.id = $1;
\if random(1, 1000) <= 424
  -- name: update_projects
  UPDATE projects SET issue_count = issue_count + $1 WHERE id = :projects_key;
\endif
\if random(1, 1000) <= 424
  -- name: insert_issues
  INSERT INTO issues (project_id, author_id, state, title, fields, comment_count, created_at,
    updated_at)
  VALUES (:projects_key, $1, $2, $3, jsonb_build_object($4, $5::int, $6, $7), $8, now(),
    now())
  RETURNING id AS issue;
\endif
\if random(1, 1000) <= 839
  -- name: insert_issue_labels
  INSERT INTO issue_labels (issue_id, label_id) VALUES ($1, $2);
\endif
-- name: update_jobs
UPDATE jobs SET state = $1, attempts = attempts + $2 WHERE id = :claimed_jobs_job;
COMMIT;
