\set learner random_zipfian(20, 40000, 1.02)
SELECT id, email, name FROM users WHERE id = :learner LIMIT 1;
SELECT e.id, e.progress, c.title FROM enrolments e JOIN courses c ON c.id = e.course_id WHERE e.user_id = :learner ORDER BY e.created_at DESC LIMIT 12;
