SELECT setseed(0.5);

CREATE TABLE cooks (id int PRIMARY KEY, token int NOT NULL, name text NOT NULL);
INSERT INTO cooks SELECT n, 7919 * n, md5(n::text) FROM generate_series(1, 4000) n;

CREATE TABLE recipes (
  id int PRIMARY KEY,
  cook_id int NOT NULL,
  reviews int NOT NULL DEFAULT 0,
  method text NOT NULL
) WITH (fillfactor = 90);
INSERT INTO recipes (id, cook_id, method)
SELECT n, 1 + floor(4000 * random()), repeat(md5(n::text), 8) FROM generate_series(1, 10000) n;

-- A few recipes have most of the reviews.
CREATE TABLE reviews (
  id bigserial PRIMARY KEY,
  recipe_id int NOT NULL,
  stars int NOT NULL,
  written_at timestamptz NOT NULL DEFAULT now(),
  body text NOT NULL
);
INSERT INTO reviews (recipe_id, stars, written_at, body)
SELECT 1 + floor(10000 * random() ^ 3), 1 + n % 5, now() - (20000 - n) * interval '5 minutes',
  repeat(md5(n::text), 3)
FROM generate_series(1, 20000) n;
CREATE INDEX ON reviews (recipe_id, id);
CREATE INDEX ON reviews (written_at);

CREATE TABLE mails (
  id bigserial PRIMARY KEY,
  recipe_id int NOT NULL,
  state text NOT NULL DEFAULT 'ready'
);
INSERT INTO mails (recipe_id, state)
SELECT n, CASE WHEN n > 4000 THEN 'ready' ELSE 'sent' END FROM generate_series(1, 5000) n;
CREATE INDEX ON mails (id) WHERE state = 'ready';
