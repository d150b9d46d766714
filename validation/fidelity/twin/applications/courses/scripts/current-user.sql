\set learner random_zipfian(1, 40000, 1.02)
SELECT id, name, last_seen_at FROM users WHERE email = 'learner' || :learner || '@example.org' LIMIT 1;
