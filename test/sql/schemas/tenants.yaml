name: tenants
title: 'Software as a service: every table has its tenant in front (the usual guide for shared schemas)'
duration: 1s
network: {zones: {a: us-east-1}}
hardware:
  db: {cores: 4, memory: 8GB, disk: {kind: nvme}}
servers:
  main: {zone: a, hardware: db, postgresql: {version: 15, shared_buffers: 2GB}}

workload:
  schema: |
    CREATE TABLE tenants (id int PRIMARY KEY, name text NOT NULL, plan text NOT NULL DEFAULT 'free', seats int);
    CREATE TABLE accounts (tenant_id int REFERENCES tenants, id uuid DEFAULT gen_random_uuid(), email text NOT NULL,
      role text DEFAULT 'member', last_seen timestamptz, PRIMARY KEY (tenant_id, id), UNIQUE (tenant_id, email));
    CREATE TABLE projects (tenant_id int, id bigint GENERATED ALWAYS AS IDENTITY, name text NOT NULL, settings jsonb NOT NULL DEFAULT '{}',
      archived boolean NOT NULL DEFAULT false, PRIMARY KEY (tenant_id, id));
    CREATE TABLE tasks (tenant_id int NOT NULL, id bigint GENERATED ALWAYS AS IDENTITY, project_id bigint NOT NULL, title text NOT NULL,
      tags text[] NOT NULL DEFAULT '{}', due date, done boolean NOT NULL DEFAULT false, position int,
      PRIMARY KEY (tenant_id, id));
    CREATE INDEX ON tasks (tenant_id, project_id, position);
    CREATE INDEX tasks_open ON tasks (tenant_id, due) WHERE NOT done;
    CREATE TABLE usage_daily (tenant_id int, day date, metric text, amount bigint NOT NULL, PRIMARY KEY (tenant_id, day, metric));
    CREATE TABLE audit_log (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, tenant_id int NOT NULL, at timestamptz NOT NULL DEFAULT now(),
      actor uuid, what jsonb NOT NULL);
    CREATE INDEX ON audit_log (tenant_id, at);
  statistics:
    tenants: {rows: 2000, columns: {plan: {distinct: 3}}}
    accounts: {rows: 60k, columns: {tenant_id: {distinct: 2000}, email: {distinct: 60000, width: 24}}}
    projects: {rows: 40k, columns: {tenant_id: {distinct: 2000}, name: {width: 20}}}
    tasks: {rows: 2000k, columns: {tenant_id: {distinct: 2000}, project_id: {distinct: 40000}, title: {width: 40}, tags: {width: 50, distinct: 500}, due: {distinct: 700}, position: {distinct: 50}}}
    usage_daily: {rows: 500k, columns: {tenant_id: {distinct: 2000}, day: {distinct: 90}, metric: {distinct: 4}}}
    audit_log: {rows: 3000k, columns: {tenant_id: {distinct: 2000}, what: {width: 160}}}
  transactions:
    work: |
      \set t random(1, 2000)
      \set p random(1, 40000)
      \set id random(1, 2000000)
      BEGIN;
      INSERT INTO tasks (tenant_id, project_id, title, tags) VALUES
        (:t, :p, 'write', ARRAY['docs']), (:t, :p, 'review', ARRAY['docs', 'code']), (:t, :p, 'ship', '{}')
        RETURNING id;
      UPDATE tasks SET position = moved.n FROM (
          SELECT id, row_number() OVER (ORDER BY position) AS n FROM tasks
          WHERE tenant_id = :t AND project_id = :p) moved
        WHERE tasks.tenant_id = :t AND tasks.id = moved.id AND tasks.position IS DISTINCT FROM moved.n;
      INSERT INTO audit_log (tenant_id, what) VALUES (:t, '{"action": "create", "count": 3}');
      COMMIT;
    meter: |
      \set t random(1, 2000)
      INSERT INTO usage_daily (tenant_id, day, metric, amount)
        VALUES (:t, current_date, 'calls', 1), (:t, current_date, 'bytes', 5120)
        ON CONFLICT (tenant_id, day, metric) DO UPDATE SET amount = usage_daily.amount + excluded.amount;
    board: |
      \set t random(1, 2000)
      \set p random(1, 40000)
      SELECT id, title, tags FROM tasks WHERE tenant_id = :t AND tags && ARRAY['code', 'docs'] ORDER BY id LIMIT 50;
      SELECT count(*) FILTER (WHERE done), count(*) FILTER (WHERE NOT done) FROM tasks
        WHERE tenant_id = :t AND project_id = :p;
      SELECT p.name, p.settings ->> 'color', open.n FROM projects p
        LEFT JOIN LATERAL (SELECT count(*) AS n FROM tasks t WHERE t.tenant_id = p.tenant_id AND t.project_id = p.id AND NOT t.done) open ON true
        WHERE p.tenant_id = :t AND NOT p.archived;
    leave: |
      \set t random(1, 2000)
      BEGIN;
      DELETE FROM audit_log WHERE id IN (SELECT id FROM audit_log WHERE tenant_id = :t ORDER BY at LIMIT 100);
      DELETE FROM accounts a USING tenants t WHERE t.id = a.tenant_id AND t.id = :t AND a.last_seen < now() - interval '1 year';
      COMMIT;
  clients:
    only-work: {zone: a, count: 1, think: 400ms, run: work, connect: main}
    only-meter: {zone: a, count: 1, think: 400ms, run: meter, connect: main}
    only-board: {zone: a, count: 1, think: 400ms, run: board, connect: main}
    only-leave: {zone: a, count: 1, think: 400ms, run: leave, connect: main}
    app: {zone: a, count: 8, rate: 20/s, run: {work: 3, meter: 5, board: 5, leave: 1}, connect: main}
