-- name: select_memberships
SELECT p.id, p.name, m.role
FROM memberships m
JOIN projects p ON p.id = m.project_id
WHERE m.user_id = $1;
