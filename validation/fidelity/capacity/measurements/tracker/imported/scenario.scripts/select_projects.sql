-- name: select_projects
SELECT p.name, p.issue_count, t.plan
FROM projects p
JOIN tenants t ON t.id = p.tenant_id
WHERE p.id = $1;
