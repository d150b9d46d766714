# A queue that deletes its finished jobs, after queue_classic.
duration: 40s
servers: { pg1: {} }
workload:
  schema: |
    CREATE TABLE jobs (id bigserial PRIMARY KEY, method text NOT NULL, args text,
      created_at timestamptz NOT NULL DEFAULT now());
  statistics:
    jobs: { rows: 2000, columns: { method: { width: 15 }, args: { width: 204 } } }
  transactions:
    enqueue: |
      INSERT INTO jobs (method, args) VALUES ('Mailer.deliver', repeat('a', 200));
    work: |
      BEGIN;
      SELECT id AS job, method, args FROM jobs ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED \gset
      DELETE FROM jobs WHERE id = :job;
      COMMIT;
  clients:
    app:
      count: 2
      rate: 50/s
      protocol: prepared
      run: { enqueue: 1, work: 1 }
