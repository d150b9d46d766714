\set serial 1000000 + 37 * random(1, 25000)
SELECT t.grade, u.name, c.title FROM certificates t JOIN enrolments e ON e.id = t.enrolment_id JOIN users u ON u.id = e.user_id JOIN courses c ON c.id = e.course_id WHERE t.serial_number = :serial;
