-- name: select_courses_2
SELECT c.id, c.title, c.price_cents, k.name
FROM courses c
JOIN categories k ON k.id = c.category_id
WHERE c.published AND to_tsvector($1, c.title) @@ plainto_tsquery($2, $3 || $4)
ORDER BY c.enrolments_count DESC
LIMIT 17;
