\set topic random_zipfian(1, 299, 1.1)
SELECT c.id, c.title, c.price_cents, k.name FROM courses c JOIN categories k ON k.id = c.category_id WHERE c.published AND to_tsvector('english', c.title) @@ plainto_tsquery('english', 'topic' || :topic) ORDER BY c.enrolments_count DESC LIMIT 20;
