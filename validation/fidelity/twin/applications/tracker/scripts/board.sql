\set project random_zipfian(1, 2000, 1.01)
SELECT p.name, p.issue_count, t.plan FROM projects p JOIN tenants t ON t.id = p.tenant_id
WHERE p.id = :project;
SELECT i.id, i.title, u.name FROM issues i LEFT JOIN users u ON u.id = i.assignee_id
WHERE i.project_id = :project AND i.state = 'open' ORDER BY i.id DESC LIMIT 25;
