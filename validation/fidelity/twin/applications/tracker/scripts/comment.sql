\set issue 250000 - int(250000 * pow(random(0, 999999) / 1000000.0, 3))
\set user random_zipfian(1, 20000, 1.01)
BEGIN;
INSERT INTO comments (issue_id, author_id, body, created_at)
VALUES (:issue, :user, 'I can reproduce this with the latest release on a new account.', now());
UPDATE issues SET comment_count = comment_count + 1, updated_at = now() WHERE id = :issue;
INSERT INTO jobs (issue_id, state, attempts, run_at) VALUES (:issue, 'ready', 0, now());
COMMIT;
