\set token 7919 * random(1, 4000)
SELECT id, name FROM cooks WHERE token = :token;
