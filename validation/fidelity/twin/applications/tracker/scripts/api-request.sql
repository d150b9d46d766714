\set digest 7919 * random_zipfian(1, 30000, 1.01)
\set project random_zipfian(1, 2000, 1.01)
SELECT id, user_id FROM api_tokens WHERE digest = :digest;
SELECT count(*) FROM issues WHERE project_id = :project AND state = 'open';
