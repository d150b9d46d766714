name: job-queue
title: Jobs that workers take with SKIP LOCKED (after pg-boss and the like)
duration: 1s
network: {zones: {a: us-east-1}}
hardware:
  db: {cores: 4, memory: 8GB, disk: {kind: nvme}}
servers:
  main: {zone: a, hardware: db, postgresql: {version: 15, shared_buffers: 2GB}}

workload:
  schema: |
    CREATE TYPE job_state AS ENUM ('created', 'retry', 'active', 'completed', 'cancelled', 'failed');
    CREATE TABLE queue (name text PRIMARY KEY, retry_limit int DEFAULT 2, expire_seconds int DEFAULT 900);
    CREATE TABLE job (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), name text NOT NULL, priority int NOT NULL DEFAULT 0, data jsonb, state job_state NOT NULL DEFAULT 'created', retry_count int NOT NULL DEFAULT 0,
      start_after timestamptz NOT NULL DEFAULT now(), started_on timestamptz, singleton_key text, created_on timestamptz NOT NULL DEFAULT now(), completed_on timestamptz);
    CREATE INDEX job_fetch ON job (name, start_after) INCLUDE (priority, created_on, id) WHERE state < 'active';
    CREATE UNIQUE INDEX job_singleton ON job (name, singleton_key) WHERE state < 'completed' AND singleton_key IS NOT NULL;
    CREATE TABLE archive (LIKE job);
    CREATE INDEX archive_completed ON archive (completed_on);
    CREATE TABLE schedule (name text PRIMARY KEY, cron text NOT NULL, last_run timestamptz);
  statistics:
    queue: {rows: 20}
    job: {rows: 200k, columns: {name: {distinct: 20, width: 12}, priority: {distinct: 3}, state: {distinct: 6, most_common: {completed: 0.9, created: 0.08, active: 0.01}}, data: {width: 120}, singleton_key: {null_fraction: 0.95, distinct: 9000, width: 12}, completed_on: {null_fraction: 0.1, distinct: 180000}}}
    archive: {rows: 1000k, columns: {data: {width: 120}, completed_on: {distinct: 900000, correlation: 1}}}
    schedule: {rows: 10}
  transactions:
    send: |
      INSERT INTO job (name, data) VALUES ('email', '{"to": "a@example.org"}') RETURNING id;
      INSERT INTO job (name, data, singleton_key) SELECT 'report', jsonb_build_object('n', g), NULL FROM generate_series(1, 5) g;
    fetch: |
      WITH next AS (SELECT id FROM job WHERE name = 'email' AND state < 'active' AND start_after <= now() ORDER BY priority DESC, created_on, id LIMIT 5 FOR UPDATE SKIP LOCKED)
      UPDATE job j SET state = 'active', started_on = now(), retry_count = CASE WHEN started_on IS NOT NULL THEN retry_count + 1 ELSE retry_count END FROM next WHERE j.id = next.id RETURNING j.id, j.name, j.data;
    one: |
      BEGIN;
      UPDATE job SET state = 'active' WHERE id = (SELECT id FROM job WHERE name = 'report' AND state = 'created' ORDER BY start_after LIMIT 1 FOR UPDATE SKIP LOCKED) RETURNING id;
      \sleep 5 ms
      COMMIT;
    array: |
      UPDATE job SET state = 'active' WHERE id = ANY (ARRAY(SELECT id FROM job WHERE name = 'report' AND state = 'created' ORDER BY start_after LIMIT 3 FOR UPDATE SKIP LOCKED)) RETURNING id;
    complete: |
      \set n random(1, 200000)
      WITH results AS (UPDATE job SET completed_on = now(), state = 'completed' WHERE id IN (md5(:n::text)::uuid, md5((:n + 1)::text)::uuid) AND state = 'active' RETURNING 1)
      SELECT count(*) FROM results;
    maintain: |
      WITH gone AS (DELETE FROM job WHERE id IN (SELECT id FROM job WHERE completed_on < now() - interval '12 hours' AND state >= 'completed' LIMIT 100) RETURNING *)
      INSERT INTO archive SELECT * FROM gone ON CONFLICT DO NOTHING;
      UPDATE job SET state = CASE WHEN retry_count < q.retry_limit THEN 'retry'::job_state ELSE 'failed'::job_state END FROM queue q WHERE q.name = job.name AND job.state = 'active' AND job.started_on < now() - interval '15 minutes' AND q.name = 'none';
      DELETE FROM archive WHERE completed_on < now() - interval '7 days' AND completed_on > now() - interval '8 days';
      SELECT name, state, count(*) FROM job GROUP BY GROUPING SETS ((name, state), ());
  clients:
    only-send: {zone: a, count: 1, think: 400ms, run: send, connect: main}
    only-fetch: {zone: a, count: 1, think: 400ms, run: fetch, connect: main}
    only-one: {zone: a, count: 1, think: 400ms, run: one, connect: main}
    only-array: {zone: a, count: 1, think: 400ms, run: array, connect: main}
    only-complete: {zone: a, count: 1, think: 400ms, run: complete, connect: main}
    only-maintain: {zone: a, count: 1, think: 400ms, run: maintain, connect: main}
    web: {zone: a, count: 4, rate: 10/s, run: send, connect: main}
    workers: {zone: a, count: 8, rate: 20/s, run: {fetch: 6, one: 3, array: 3, complete: 6}, connect: main}
    supervisor: {zone: a, count: 1, rate: 2/s, run: maintain, connect: main}
