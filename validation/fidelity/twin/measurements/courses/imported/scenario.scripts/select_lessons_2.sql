-- name: select_lessons_2
SELECT id, position, title, minutes FROM lessons WHERE course_id = $1 ORDER BY position;
