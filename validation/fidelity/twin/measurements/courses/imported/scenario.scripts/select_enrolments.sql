-- name: select_enrolments
SELECT e.id, e.progress, c.title
FROM enrolments e
JOIN courses c ON c.id = e.course_id
WHERE e.user_id = $1
ORDER BY e.created_at DESC
LIMIT 9;
