BEGIN;
-- name: update_users
UPDATE users SET last_seen_at = now() WHERE id = $1;
-- name: update_enrolments
UPDATE enrolments
SET progress = least($1, progress + $2)
WHERE id = $3
RETURNING user_id AS learner, course_id AS course;
-- name: insert_lesson_views
INSERT INTO lesson_views (enrolment_id, lesson_id, seconds, user_agent)
VALUES ($1, $2, $3, $4)
RETURNING id;
COMMIT;
