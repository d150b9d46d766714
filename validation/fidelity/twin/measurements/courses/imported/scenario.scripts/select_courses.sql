-- name: select_courses
SELECT c.*, u.name AS instructor, k.name AS category
FROM courses c
JOIN users u ON u.id = c.instructor_id
JOIN categories k ON k.id = c.category_id
WHERE c.id = $1;
