-- One statement on each line. queries.weekly.test.ts runs them in order, here and in PGlite.
CREATE TABLE t (id int PRIMARY KEY, v int, s text, n numeric(6,2), b bool)
CREATE TABLE u (id serial, t_id bigint, code char(3) DEFAULT 'x', name varchar(4) UNIQUE)
CREATE TABLE g (id int GENERATED ALWAYS AS IDENTITY, v smallint CHECK (v > 0))
INSERT INTO t VALUES (3, 10, 'b', 1.005, true), (1, 20, 'B', '2', 'no'), (2, 10, 5, -3, NULL)
INSERT INTO t VALUES (4) RETURNING *, ctid, xmax
INSERT INTO u (t_id, name) SELECT id, s FROM t WHERE v = 10 RETURNING *
INSERT INTO u DEFAULT VALUES RETURNING id, code || '|', length(code)
INSERT INTO u (t_id, code) SELECT '3', NULL RETURNING u.*
INSERT INTO u (name) VALUES ('abcde')
INSERT INTO u VALUES (DEFAULT, 9.5, DEFAULT, 'abcd  ') RETURNING *
INSERT INTO g (v) VALUES (generate_series(1, 3)) RETURNING *
INSERT INTO g VALUES (1, 1)
INSERT INTO g OVERRIDING SYSTEM VALUE VALUES (9, 1)
INSERT INTO g (v) VALUES (40000)
INSERT INTO g (v) VALUES (0)
INSERT INTO g VALUES (DEFAULT, 1, 2)
INSERT INTO g (id, v) VALUES (DEFAULT)
INSERT INTO g (v, v) VALUES (1, 1)
INSERT INTO g (w) VALUES (1)
INSERT INTO g (v) VALUES (v)
INSERT INTO g (v) SELECT v
INSERT INTO g (v) VALUES (true)
INSERT INTO g (v) SELECT s FROM t
INSERT INTO t VALUES (7), (8, 1)
INSERT INTO t VALUES (7, 1, "alice")
INSERT INTO t (id, n) VALUES (7, 9999.995)
UPDATE g SET id = 1
UPDATE g SET id = DEFAULT, v = id RETURNING *
UPDATE g SET v = 1, v = 2
UPDATE g SET xmin = 1
UPDATE g SET v = max(v)
UPDATE g SET v = 1 / 0 WHERE false
DELETE FROM g USING t WHERE g.v = t.id AND t.b RETURNING *
DELETE FROM g WHERE id IN (SELECT id FROM g ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED) RETURNING v
TABLE g
SELECT id FROM t WHERE id > 0
SELECT id FROM t WHERE id IN (1, 3)
SELECT id FROM t WHERE id = 1 OR id = 3
SELECT id FROM t WHERE id BETWEEN 1 AND 3
SELECT id FROM t WHERE id > 0 LIMIT 1
SELECT id FROM t WHERE id IN (1, 3) LIMIT 1
SELECT id FROM t WHERE id IN (1, 2, 3) FOR UPDATE
SELECT * FROM t WHERE id <= 3 LIMIT 2 FOR UPDATE
SELECT * FROM t WHERE id BETWEEN 1 AND 3 LIMIT 1
SELECT * FROM t WHERE id = (SELECT max(id) FROM t)
SELECT * FROM t ORDER BY v DESC, 1 LIMIT 2 OFFSET 1
SELECT s, -id AS v FROM t ORDER BY s NULLS FIRST, v
SELECT DISTINCT v FROM t ORDER BY v
SELECT DISTINCT v FROM t ORDER BY id
SELECT id, v AS id FROM t ORDER BY id
SELECT id FROM t ORDER BY 2
SELECT id FROM t ORDER BY 'a'
SELECT xmin FROM t ORDER BY xmin
SELECT id FROM t LIMIT -1
SELECT id FROM t LIMIT v
SELECT id FROM t LIMIT true
SELECT id FROM t LIMIT ALL OFFSET 1.5
SELECT count(*), count(v), sum(v), avg(v), sum(n), avg(n), min(s), max(n), bool_or(b) FROM t
SELECT count(*), sum(t_id), max(name), min(code) FROM u WHERE id < 0
SELECT count(DISTINCT v), string_agg(s, ',' ORDER BY id), sum(v) FILTER (WHERE b) FROM t
SELECT v + 1 AS w, count(*) FROM t GROUP BY w HAVING sum(id) > 1 ORDER BY count(*), 1
SELECT * FROM t GROUP BY id ORDER BY id
SELECT *, count(*) FROM t
SELECT v, (SELECT s) FROM t GROUP BY v
SELECT count(*) FROM t GROUP BY 1
SELECT sum(count(*)) FROM t
SELECT 1 FROM t WHERE count(*) > 1
SELECT count(*) FROM t FOR UPDATE
SELECT v FROM t GROUP BY v FOR SHARE
SELECT v FROM t FOR KEY SHARE OF u
SELECT id, (SELECT count(*) FROM u WHERE t_id = t.id), EXISTS (SELECT FROM u WHERE t_id = v) FROM t
SELECT id IN (SELECT t_id FROM u), id >= ALL (SELECT id FROM t), n IN (SELECT 2) FROM t
SELECT (SELECT (SELECT s FROM t WHERE id = u.t_id)) FROM u
SELECT (SELECT id FROM t)
SELECT (SELECT id, v FROM t)
SELECT 1 IN (SELECT id, v FROM t)
SELECT * FROM t JOIN u USING (id) ORDER BY id
SELECT t.id, u.id FROM t LEFT JOIN u ON t_id = t.id AND t.id = 3 ORDER BY 1, 2
SELECT * FROM t RIGHT JOIN u USING (id) WHERE t.id IS NULL
SELECT a.id, b.id FROM t a, t b WHERE a.id < b.id AND b.id = 3 ORDER BY 1 FOR UPDATE OF a
SELECT 1 / (id - 2) FROM t ORDER BY id LIMIT 1
SELECT EXISTS (SELECT 1 / 0 FROM t)
SELECT s FROM (SELECT id, s, v / 0 FROM t ORDER BY n) x JOIN u USING (id) ORDER BY s
SELECT id FROM t, u
SELECT 1 FROM t, t
SELECT t.id FROM t a
SELECT x.id FROM t
SELECT 'é', nam FROM u
SELECT t.name FROM t, u
SELECT idd FROM t, u
SELECT * FROM missing
SELECT *
SELECT 1 FROM t WHERE v + 1
SELECT * FROM (VALUES (1, 'a'), (2.5, NULL)) x (a)
VALUES (2), (1) ORDER BY column1
VALUES (1), (true)
WITH a (x) AS (SELECT id FROM t), b AS (SELECT max(x) FROM a) SELECT * FROM a, b ORDER BY x
SELECT generate_series(1, 3) * 2, generate_series(2.0, 1, -0.75)
SELECT i, x.j FROM generate_series(1, 2) i, generate_series(1, 2::bigint) x (j) ORDER BY 1, 2
SELECT * FROM generate_series(1, 2, 0)
SELECT ctid, xmin = xmin, xmin <> 0, xmin::text::bigint > 0 FROM t WHERE ctid >= '(0,2)'
SELECT xmin < xmax FROM t
SELECT 't'::regclass, 'T'::regclass::oid::regclass::text, 't'::regclass = 'u'::regclass
SELECT 'missing'::regclass
SELECT '01/0a0'::pg_lsn, '1/0'::pg_lsn - '0/FF', '0/9'::pg_lsn < '0/10'
SELECT pg_size_pretty(10239::bigint), pg_size_pretty(10485248.0), pg_size_pretty(5000000000)
SELECT 0x10, 1_000, 1e3, 1.50e-3, -2147483648, 9223372036854775808, true, 'a'::char, NULL
SELECT trim(' a '), trim(leading 'x' from 'xax'), position('b' in 'ab'), substring('abc' for 2)
SELECT 'a%b' LIKE 'a\%_', 'abcbc' LIKE '%b_', 'Ab' NOT ILIKE 'a%', 2 = ANY (ARRAY[1, 2.0])
UPDATE t SET v = v + u.id FROM u WHERE t_id = t.id AND name = '5' RETURNING t.*, u.id
UPDATE t SET n = n * 1.01 WHERE v IN (SELECT v FROM t GROUP BY v HAVING sum(n) > 1)
INSERT INTO t VALUES (1, 1), (5, 5) ON CONFLICT (id) DO UPDATE SET v = t.v + excluded.v RETURNING *
INSERT INTO t VALUES (1), (6), (6) ON CONFLICT DO NOTHING RETURNING id
INSERT INTO t AS a VALUES (1) ON CONFLICT ON CONSTRAINT t_pkey DO UPDATE SET v = 0 WHERE a.b
INSERT INTO t VALUES (1) ON CONFLICT (id) DO UPDATE SET v = 3 RETURNING xmax = 0
INSERT INTO t VALUES (1), (1) ON CONFLICT (id) DO UPDATE SET v = 0
INSERT INTO t VALUES (1) ON CONFLICT (id) DO UPDATE SET v = v + 1
INSERT INTO t VALUES (1) ON CONFLICT (v) DO NOTHING
INSERT INTO t VALUES (1) ON CONFLICT (other) DO NOTHING
INSERT INTO t VALUES (1) ON CONFLICT DO UPDATE SET v = 0
SELECT * FROM t ORDER BY id
BEGIN READ ONLY
UPDATE t SET v = 0 WHERE false
ROLLBACK
BEGIN READ ONLY
SELECT * FROM t WHERE false FOR SHARE
ROLLBACK
BEGIN READ ONLY
SELECT (SELECT 1 FROM t WHERE v = 99 FOR SHARE)
ROLLBACK
BEGIN READ ONLY
INSERT INTO u DEFAULT VALUES
ROLLBACK
