-- name: select_answers
SELECT a.body, u.name
FROM answers a
JOIN users u ON u.id = a.user_id
WHERE a.question_id = $1
ORDER BY a.id
LIMIT 4;
