name: issues
title: Issues, labels and namespaces of a forge (after GitLab)
duration: 1s
network: {zones: {a: us-east-1}}
hardware:
  db: {cores: 4, memory: 8GB, disk: {kind: nvme}}
servers:
  main: {zone: a, hardware: db, postgresql: {version: 15, shared_buffers: 2GB}}

workload:
  schema: |
    CREATE TABLE namespaces (id serial PRIMARY KEY, name varchar NOT NULL, parent_id int, traversal_ids int[] NOT NULL DEFAULT '{}');
    CREATE INDEX ON namespaces (parent_id);
    CREATE TABLE projects (id serial PRIMARY KEY, namespace_id int NOT NULL, name varchar, star_count int NOT NULL DEFAULT 0, archived boolean NOT NULL DEFAULT false, last_activity_at timestamp);
    CREATE INDEX ON projects (namespace_id);
    CREATE TABLE issues (id serial PRIMARY KEY, title varchar, author_id int, project_id int NOT NULL, iid int NOT NULL, state_id smallint NOT NULL DEFAULT 1, description text, updated_at timestamptz DEFAULT now(), relative_position int);
    CREATE UNIQUE INDEX ON issues (project_id, iid);
    CREATE INDEX ON issues (project_id, updated_at, id, state_id);
    CREATE TABLE labels (id serial PRIMARY KEY, title varchar, project_id int);
    CREATE TABLE label_links (id serial PRIMARY KEY, label_id int NOT NULL, target_id int NOT NULL, target_type varchar NOT NULL DEFAULT 'Issue');
    CREATE INDEX ON label_links (target_id, target_type);
    CREATE INDEX ON label_links (label_id, target_type);
    CREATE TABLE internal_ids (id bigserial PRIMARY KEY, project_id int NOT NULL, usage int NOT NULL, last_value int NOT NULL, UNIQUE (usage, project_id));
    CREATE TABLE events (id bigserial PRIMARY KEY, project_id int, author_id int NOT NULL, action smallint NOT NULL, target_id int, created_at timestamptz NOT NULL DEFAULT now());
    CREATE INDEX ON events (project_id, id);
    CREATE INDEX ON events (author_id, created_at);
    CREATE TABLE project_authorizations (user_id int, project_id int, access_level int, PRIMARY KEY (user_id, project_id, access_level));
  statistics:
    namespaces: {rows: 10k, columns: {parent_id: {distinct: 1500, null_fraction: 0.3}}}
    projects: {rows: 40k, columns: {namespace_id: {distinct: 9000}}}
    issues: {rows: 1000k, columns: {title: {width: 50}, author_id: {distinct: 20000}, project_id: {distinct: 30000}, iid: {distinct: 2000}, state_id: {distinct: 2}, description: {width: 500}}}
    labels: {rows: 80k, columns: {project_id: {distinct: 20000}, title: {distinct: 5000}}}
    label_links: {rows: 1500k, columns: {label_id: {distinct: 80000}, target_id: {distinct: 700000}, target_type: {distinct: 2}}}
    internal_ids: {rows: 60k, columns: {project_id: {distinct: 40000}, usage: {distinct: 2}}}
    events: {rows: 4000k, columns: {project_id: {distinct: 40000}, author_id: {distinct: 20000}, action: {distinct: 10}}}
    project_authorizations: {rows: 500k, columns: {user_id: {distinct: 20000}, project_id: {distinct: 40000}, access_level: {distinct: 5}}}
  transactions:
    board: |
      \set p random(1, 30000)
      \set u random(1, 20000)
      SELECT i.* FROM issues i WHERE i.project_id = :p AND i.state_id = 1 AND EXISTS (SELECT FROM label_links l WHERE l.target_id = i.id AND l.target_type = 'Issue' AND l.label_id IN (SELECT id FROM labels WHERE title = 'bug'))
        ORDER BY i.updated_at DESC, i.id DESC LIMIT 20;
      WITH RECURSIVE base AS (SELECT id FROM namespaces WHERE id = :p / 10 + 1 UNION SELECT n.id FROM namespaces n JOIN base ON n.parent_id = base.id)
      SELECT p.id, p.name FROM projects p WHERE p.namespace_id IN (SELECT id FROM base) AND EXISTS (SELECT FROM project_authorizations a WHERE a.user_id = :u AND a.project_id = p.id);
      SELECT state_id, count(*) FROM issues WHERE project_id = :p GROUP BY state_id;
    open: |
      \set p random(1, 30000)
      \set u random(1, 20000)
      \set iid random(2001, 2000000000)
      BEGIN;
      INSERT INTO internal_ids (project_id, usage, last_value) VALUES (:p, 1, 1) ON CONFLICT (usage, project_id) DO UPDATE SET last_value = internal_ids.last_value + 1 RETURNING last_value;
      WITH i AS (INSERT INTO issues (title, author_id, project_id, iid, description) VALUES ('it breaks', :u, :p, :iid, 'see title') RETURNING id)
      INSERT INTO label_links (label_id, target_id) SELECT l.id, i.id FROM labels l CROSS JOIN i WHERE l.id IN (:u, :p);
      INSERT INTO events (project_id, author_id, action) VALUES (:p, :u, 1);
      UPDATE projects SET last_activity_at = now() WHERE id = :p AND (last_activity_at IS NULL OR last_activity_at < now() - interval '1 hour');
      COMMIT;
    rebalance: |
      \set p random(1, 30000)
      UPDATE issues SET relative_position = o.n * 500 FROM (SELECT id, row_number() OVER (ORDER BY relative_position NULLS LAST, id) AS n FROM issues WHERE project_id = :p) o WHERE issues.id = o.id;
    prune: |
      \set p random(1, 40000)
      DELETE FROM events WHERE id IN (SELECT id FROM events WHERE project_id = :p ORDER BY id LIMIT 50);
  clients:
    only-board: {zone: a, count: 1, think: 400ms, run: board, connect: main}
    only-open: {zone: a, count: 1, think: 400ms, run: open, connect: main}
    only-rebalance: {zone: a, count: 1, think: 400ms, run: rebalance, connect: main}
    only-prune: {zone: a, count: 1, think: 400ms, run: prune, connect: main}
    web: {zone: a, count: 8, rate: 15/s, run: {board: 6, open: 3, rebalance: 1, prune: 1}, connect: main}
