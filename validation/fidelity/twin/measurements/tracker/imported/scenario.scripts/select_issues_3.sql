-- name: select_issues_3
SELECT i.title, i.state, i.fields, p.name, u.name
FROM issues i
JOIN projects p ON p.id = i.project_id
JOIN users u ON u.id = i.author_id
WHERE i.id = $1;
