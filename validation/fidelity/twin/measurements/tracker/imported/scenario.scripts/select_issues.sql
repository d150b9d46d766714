-- name: select_issues
SELECT count(*) FROM issues WHERE project_id = $1 AND state = $2;
