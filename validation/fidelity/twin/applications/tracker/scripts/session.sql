\set session random_zipfian(1, 50000, 1.01)
SELECT user_id FROM sessions WHERE id = :session AND expires_at > now() \gset
SELECT p.id, p.name, m.role FROM memberships m JOIN projects p ON p.id = m.project_id
WHERE m.user_id = :user_id;
