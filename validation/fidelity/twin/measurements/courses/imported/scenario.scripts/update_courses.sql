\set courses_key random_exponential(1, 3000, 90)
BEGIN;
-- name: select_courses_3
SELECT price_cents AS price FROM courses WHERE id = :courses_key;
-- name: update_courses
UPDATE courses SET enrolments_count = enrolments_count + $1 WHERE id = :courses_key;
-- name: insert_enrolments
INSERT INTO enrolments (user_id, course_id)
VALUES ($1, :courses_key)
RETURNING id AS enrolment \gset new_enrolments_
-- name: insert_mail_jobs
INSERT INTO mail_jobs (user_id, template) VALUES ($1, $2);
-- name: insert_payments
INSERT INTO payments (enrolment_id, amount_cents, status)
VALUES (:new_enrolments_enrolment, $1, $2)
RETURNING id;
COMMIT;
