-- name: select_questions
SELECT q.id, q.body, q.answers_count, u.name
FROM questions q
JOIN users u ON u.id = q.user_id
WHERE q.lesson_id = $1
ORDER BY q.updated_at DESC
LIMIT 7;
