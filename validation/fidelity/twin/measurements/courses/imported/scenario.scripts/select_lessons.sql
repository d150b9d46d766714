-- name: select_lessons
SELECT * FROM lessons WHERE id = $1;
