CREATE TABLE tenants (id int PRIMARY KEY, name text NOT NULL, plan text NOT NULL);
CREATE TABLE users (
  id int PRIMARY KEY, tenant_id int NOT NULL, name text NOT NULL, email text NOT NULL
);
CREATE TABLE sessions (id int PRIMARY KEY, user_id int NOT NULL, expires_at timestamptz NOT NULL);
CREATE TABLE api_tokens (
  id int PRIMARY KEY, user_id int NOT NULL, digest bigint NOT NULL, note text NOT NULL
);
CREATE TABLE projects (
  id int PRIMARY KEY, tenant_id int NOT NULL, name text NOT NULL, issue_count int NOT NULL
);
CREATE TABLE memberships (user_id int NOT NULL, project_id int NOT NULL, role text NOT NULL);
CREATE TABLE labels (id int PRIMARY KEY, name text NOT NULL, color int NOT NULL);
CREATE TABLE issues (
  id bigserial, project_id int NOT NULL, author_id int NOT NULL, assignee_id int,
  state text NOT NULL, title text NOT NULL, fields jsonb NOT NULL, comment_count int NOT NULL,
  created_at timestamptz NOT NULL, updated_at timestamptz NOT NULL
) WITH (fillfactor = 90);
CREATE TABLE issue_labels (issue_id bigint NOT NULL, label_id int NOT NULL);
CREATE TABLE comments (
  id bigserial, issue_id bigint NOT NULL, author_id int NOT NULL, body text NOT NULL,
  created_at timestamptz NOT NULL
);
CREATE TABLE events (
  id bigserial, issue_id bigint NOT NULL, actor_id int NOT NULL, kind text NOT NULL,
  created_at timestamptz NOT NULL
);
CREATE TABLE jobs (
  id bigserial, issue_id bigint NOT NULL, state text NOT NULL, attempts int NOT NULL,
  run_at timestamptz NOT NULL
);

-- Draws from 1..n with a probability of about 1/k for k.
CREATE FUNCTION pg_temp.zipf(n float8) RETURNS int
  LANGUAGE sql AS 'SELECT floor(power(n + 1, random()))::int';
-- Draws from 1..n by a power law that favors the highest values.
CREATE FUNCTION pg_temp.recent(n float8) RETURNS int
  LANGUAGE sql AS 'SELECT (n - floor(n * power(random(), 3)))::int';
SELECT setseed(0.1);

INSERT INTO tenants
SELECT g, 'Tenant ' || g, CASE WHEN g <= 20 THEN 'enterprise' ELSE 'team' END
FROM generate_series(1, 200) g;
INSERT INTO users
SELECT g, pg_temp.zipf(200), 'User ' || g, 'user' || g || '@example.com'
FROM generate_series(1, 20000) g;
INSERT INTO sessions
SELECT g, 1 + g % 20000, now() + interval '1 year' FROM generate_series(1, 50000) g;
INSERT INTO api_tokens
SELECT g, 1 + g % 20000, g * 7919::bigint, md5(g::text) FROM generate_series(1, 30000) g;
INSERT INTO projects
SELECT g, pg_temp.zipf(200), 'Project ' || g, 0 FROM generate_series(1, 2000) g;
INSERT INTO memberships
SELECT DISTINCT 1 + g % 20000, pg_temp.zipf(2000), 'member' FROM generate_series(1, 60000) g
ORDER BY 1, 2;
INSERT INTO labels SELECT g, 'label-' || g, g * 4099 FROM generate_series(1, 600) g;
INSERT INTO issues (project_id, author_id, assignee_id, state, title, fields, comment_count,
  created_at, updated_at)
SELECT CASE WHEN g <= 2000 THEN g ELSE pg_temp.zipf(2000) END,
  pg_temp.zipf(20000), pg_temp.zipf(20000),
  CASE WHEN g <= 2000 OR random() < 0.25 THEN 'open' ELSE 'closed' END,
  'Issue ' || md5(g::text),
  jsonb_build_object('customer', 20 + pg_temp.zipf(5000) + g % 20, 'priority', 1 + g % 4), 0,
  now() - (250000 - g) * interval '2 min', now() - (250000 - g) * interval '2 min'
FROM generate_series(1, 250000) g;
INSERT INTO issue_labels
SELECT 1 + g * 2 / 3, pg_temp.zipf(200) + 200 * (g % 3) FROM generate_series(0, 374999) g;
INSERT INTO comments (issue_id, author_id, body, created_at)
SELECT pg_temp.recent(250000), pg_temp.zipf(20000), repeat(md5(g::text), 1 + g % 5),
  now() - (300000 - g) * interval '100 s'
FROM generate_series(1, 300000) g;
INSERT INTO events (issue_id, actor_id, kind, created_at)
SELECT pg_temp.recent(g), pg_temp.zipf(20000), (ARRAY['opened', 'assigned', 'closed'])[1 + g % 3],
  now() - (250000 - g) * interval '2 min'
FROM generate_series(1, 250000) g;
INSERT INTO jobs (issue_id, state, attempts, run_at)
SELECT 200000 + g, CASE WHEN g > 48000 THEN 'ready' ELSE 'done' END, 0,
  now() - (50000 - g) * interval '1 s'
FROM generate_series(1, 50000) g;

ALTER TABLE memberships ADD PRIMARY KEY (user_id, project_id);
ALTER TABLE issues ADD PRIMARY KEY (id), ADD FOREIGN KEY (project_id) REFERENCES projects;
ALTER TABLE issue_labels ADD PRIMARY KEY (issue_id, label_id);
ALTER TABLE comments ADD PRIMARY KEY (id), ADD FOREIGN KEY (issue_id) REFERENCES issues;
ALTER TABLE events ADD PRIMARY KEY (id);
ALTER TABLE jobs ADD PRIMARY KEY (id);
CREATE INDEX ON projects (tenant_id);
CREATE INDEX ON issues (project_id, state, id);
CREATE INDEX ON issues USING gin (fields jsonb_path_ops);
CREATE INDEX ON comments (issue_id, id);
CREATE INDEX ON events (created_at);
CREATE INDEX ON jobs (run_at) WHERE state = 'ready';
