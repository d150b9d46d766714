\set claimed_jobs_job 0
BEGIN;
-- name: select_jobs
SELECT id AS job, issue_id AS issue
FROM jobs
WHERE state = $1
ORDER BY run_at
LIMIT 1 FOR UPDATE SKIP LOCKED \aset claimed_jobs_
-- name: update_jobs
UPDATE jobs SET state = $1, attempts = attempts + $2 WHERE id = :claimed_jobs_job;
COMMIT;
