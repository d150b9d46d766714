\set customer 40 + random_zipfian(1, 5000, 1.01) + random(0, 400)
SELECT id, title, state FROM issues
WHERE fields @> jsonb_build_object('customer', :customer::int) ORDER BY updated_at DESC LIMIT 20;
