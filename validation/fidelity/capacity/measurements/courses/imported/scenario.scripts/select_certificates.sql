-- name: select_certificates
SELECT t.grade, u.name, c.title
FROM certificates t
JOIN enrolments e ON e.id = t.enrolment_id
JOIN users u ON u.id = e.user_id
JOIN courses c ON c.id = e.course_id
WHERE t.serial_number = $1;
