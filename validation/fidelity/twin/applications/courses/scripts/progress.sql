\set enrolment 100001 - random_exponential(1, 20000, 6)
\set position random(1, 12)
\set seconds random(10, 900)
BEGIN;
UPDATE enrolments SET progress = least(100, progress + 4) WHERE id = :enrolment RETURNING user_id AS learner, course_id AS course \gset
\set lesson (:course - 1) * 12 + :position
INSERT INTO lesson_views (enrolment_id, lesson_id, seconds, user_agent) VALUES (:enrolment, :lesson, :seconds, 'Mozilla/5.0 (iPhone; CPU iPhone OS 17_5 like Mac OS X) Mobile/15E148') RETURNING id;
UPDATE users SET last_seen_at = now() WHERE id = :learner;
COMMIT;
