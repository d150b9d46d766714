\set course random_zipfian(1, 3000, 1.05)
SELECT c.*, u.name AS instructor, k.name AS category FROM courses c JOIN users u ON u.id = c.instructor_id JOIN categories k ON k.id = c.category_id WHERE c.id = :course;
SELECT id, position, title, minutes FROM lessons WHERE course_id = :course ORDER BY position;
SELECT r.stars, r.body, r.created_at, u.name FROM reviews r JOIN users u ON u.id = r.user_id WHERE r.course_id = :course ORDER BY r.created_at DESC LIMIT 10;
