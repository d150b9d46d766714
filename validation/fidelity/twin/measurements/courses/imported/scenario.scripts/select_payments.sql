-- name: select_payments
SELECT k.name, date_trunc($1, p.created_at) AS week, count(*), sum(p.amount_cents)
FROM payments p
JOIN enrolments e ON e.id = p.enrolment_id
JOIN courses c ON c.id = e.course_id
JOIN categories k ON k.id = c.category_id
WHERE p.status = $2 AND p.created_at >= now() - $3::interval
GROUP BY 1, 2
ORDER BY 2, 4 DESC;
