\set learner random(1, 40000)
\set course random_zipfian(1, 3000, 1.05)
BEGIN;
SELECT price_cents AS price FROM courses WHERE id = :course \gset
INSERT INTO enrolments (user_id, course_id) VALUES (:learner, :course) RETURNING id AS enrolment \gset
INSERT INTO payments (enrolment_id, amount_cents, status) VALUES (:enrolment, :price, 'captured') RETURNING id;
INSERT INTO mail_jobs (user_id, template) VALUES (:learner, 'welcome');
UPDATE courses SET enrolments_count = enrolments_count + 1 WHERE id = :course;
COMMIT;
