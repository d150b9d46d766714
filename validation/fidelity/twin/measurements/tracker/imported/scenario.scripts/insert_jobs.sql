BEGIN;
-- name: insert_jobs
INSERT INTO jobs (issue_id, state, attempts, run_at) VALUES ($1, $2, $3, now());
COMMIT;
