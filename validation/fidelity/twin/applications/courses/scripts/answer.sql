\set question 20001 - random_zipfian(1, 5000, 1.01)
\set learner random_zipfian(1, 40000, 1.05)
SELECT a.body, u.name FROM answers a JOIN users u ON u.id = a.user_id WHERE a.question_id = :question ORDER BY a.id LIMIT 20;
BEGIN;
INSERT INTO answers (question_id, user_id, body) VALUES (:question, :learner, 'Watch the second example again, and compare its output with yours.') RETURNING id;
UPDATE questions SET answers_count = answers_count + 1, updated_at = now() WHERE id = :question RETURNING user_id AS asker \gset
INSERT INTO mail_jobs (user_id, template) VALUES (:asker, 'answered');
COMMIT;
