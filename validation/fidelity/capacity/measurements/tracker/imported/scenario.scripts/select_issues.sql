-- name: select_issues_2
SELECT i.id, i.title, u.name
FROM issues i
LEFT JOIN users u ON u.id = i.assignee_id
WHERE i.project_id = $1 AND i.state = $2
ORDER BY i.id DESC
LIMIT 23;
