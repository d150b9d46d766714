\set project random_zipfian(1, 2000, 1.01)
\set user random_zipfian(1, 20000, 1.01)
BEGIN;
SELECT id AS issue FROM issues WHERE project_id = :project AND state = 'open'
ORDER BY id DESC LIMIT 1 \gset
UPDATE issues SET assignee_id = :user, updated_at = now() WHERE id = :issue;
INSERT INTO events (issue_id, actor_id, kind, created_at) VALUES (:issue, :user, 'assigned', now());
COMMIT;
