\set lesson random_zipfian(1, 36000, 1.05)
SELECT * FROM lessons WHERE id = :lesson;
SELECT q.id, q.body, q.answers_count, u.name FROM questions q JOIN users u ON u.id = q.user_id WHERE q.lesson_id = :lesson ORDER BY q.updated_at DESC LIMIT 10;
