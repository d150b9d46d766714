-- name: select_comments
SELECT c.body, c.created_at, u.name
FROM comments c
JOIN users u ON u.id = c.author_id
WHERE c.issue_id = $1
ORDER BY c.id DESC
LIMIT 6;
