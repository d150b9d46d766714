# A queue that keeps its finished jobs and lists the waiting ones apart, after Solid Queue.
duration: 40s
servers: { pg1: {} }
workload:
  schema: |
    CREATE TABLE jobs (id bigserial PRIMARY KEY, class int NOT NULL, arguments text,
      created_at timestamptz NOT NULL DEFAULT now(), finished_at timestamptz);
    CREATE INDEX ON jobs (class);
    CREATE INDEX ON jobs (finished_at);
    CREATE TABLE ready (id bigserial PRIMARY KEY, job_id bigint NOT NULL UNIQUE REFERENCES jobs,
      created_at timestamptz NOT NULL DEFAULT now());
  statistics:
    jobs:
      rows: 20k
      columns:
        class: { distinct: 20 }
        arguments: { width: 304 }
        finished_at: { distinct: 19000, null_fraction: 0.05, correlation: 1 }
    ready: { rows: 1000 }
  transactions:
    enqueue: |
      \set class random(1, 20)
      BEGIN;
      INSERT INTO jobs (class, arguments) VALUES (:class, repeat('a', 300)) RETURNING id AS job \gset
      INSERT INTO ready (job_id) VALUES (:job);
      COMMIT;
    work: |
      DELETE FROM ready WHERE id = (SELECT id FROM ready ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED)
        RETURNING job_id AS job \gset
      SELECT * FROM jobs WHERE id = :job;
      UPDATE jobs SET finished_at = now() WHERE id = :job;
    depth: |
      SELECT count(*) FROM ready;
  clients:
    app:
      count: 2
      rate: 50/s
      protocol: extended
      run: { enqueue: 9, work: 9, depth: 2 }
