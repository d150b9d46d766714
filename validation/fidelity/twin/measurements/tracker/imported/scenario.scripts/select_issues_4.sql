-- name: select_issues_5
SELECT id AS issue FROM issues WHERE project_id = $1 AND state = $2 ORDER BY id DESC LIMIT 1;
