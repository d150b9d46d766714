-- name: select_issues_4
SELECT i.title, u.email FROM issues i JOIN users u ON u.id = i.author_id WHERE i.id = $1;
