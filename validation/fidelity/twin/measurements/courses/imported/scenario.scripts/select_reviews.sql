-- name: select_reviews
SELECT r.stars, r.body, r.created_at, u.name
FROM reviews r
JOIN users u ON u.id = r.user_id
WHERE r.course_id = $1
ORDER BY r.created_at DESC
LIMIT 9;
