-- Takes one job for each that create-issue and comment add, so the backlog stays near 2,000.
BEGIN;
SELECT id AS job, issue_id AS issue FROM jobs WHERE state = 'ready'
ORDER BY run_at LIMIT 1 FOR UPDATE SKIP LOCKED \gset
SELECT i.title, u.email FROM issues i JOIN users u ON u.id = i.author_id WHERE i.id = :issue;
UPDATE jobs SET state = 'done', attempts = attempts + 1 WHERE id = :job;
COMMIT;
