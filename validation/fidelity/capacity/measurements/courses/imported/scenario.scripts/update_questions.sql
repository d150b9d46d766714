\set questions_key random(1, 20000)
BEGIN;
-- name: update_questions
UPDATE questions
SET answers_count = answers_count + $1, updated_at = now()
WHERE id = :questions_key
RETURNING user_id AS asker;
-- name: insert_answers
INSERT INTO answers (question_id, user_id, body) VALUES (:questions_key, $1, $2) RETURNING id;
-- name: insert_mail_jobs
INSERT INTO mail_jobs (user_id, template) VALUES ($1, $2);
COMMIT;
