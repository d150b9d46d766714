BEGIN;
-- name: select_due
WITH due AS (SELECT id
  FROM mail_jobs
  WHERE sent_at IS NULL AND run_at <= now()
  ORDER BY run_at
  LIMIT 1 FOR UPDATE SKIP LOCKED) SELECT coalesce(min(id), $1) AS job
FROM due;
-- name: update_mail_jobs
UPDATE mail_jobs SET sent_at = now(), attempts = attempts + $1 WHERE id = $2;
COMMIT;
