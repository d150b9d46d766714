\set project random_zipfian(1, 2000, 1.01)
\set user random_zipfian(1, 20000, 1.01)
\set customer 20 + random_zipfian(1, 5000, 1.01)
\set labels random(1, 3)
\set label random_zipfian(1, 200, 1.01)
BEGIN;
INSERT INTO issues (project_id, author_id, state, title, fields, comment_count, created_at,
  updated_at)
VALUES (:project, :user, 'open', 'The export stops after the first page',
  jsonb_build_object('customer', :customer::int, 'priority', 2), 0, now(), now())
RETURNING id AS issue \gset
INSERT INTO issue_labels (issue_id, label_id) VALUES (:issue, :label);
\if :labels >= 2
\set label :label + 200
INSERT INTO issue_labels (issue_id, label_id) VALUES (:issue, :label);
\endif
\if :labels >= 3
\set label :label + 200
INSERT INTO issue_labels (issue_id, label_id) VALUES (:issue, :label);
\endif
INSERT INTO jobs (issue_id, state, attempts, run_at) VALUES (:issue, 'ready', 0, now());
UPDATE projects SET issue_count = issue_count + 1 WHERE id = :project;
COMMIT;
