BEGIN;
WITH due AS (SELECT id FROM mail_jobs WHERE sent_at IS NULL AND run_at <= now() ORDER BY run_at LIMIT 1 FOR UPDATE SKIP LOCKED) SELECT coalesce(min(id), 0) AS job FROM due \gset
UPDATE mail_jobs SET sent_at = now(), attempts = attempts + 1 WHERE id = :job;
COMMIT;
