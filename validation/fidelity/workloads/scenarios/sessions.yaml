# Web sessions with a text key and an indexed expiry, after Django.
duration: 40s
servers: { pg1: {} }
workload:
  schema: |
    CREATE TABLE sessions (key varchar(40) PRIMARY KEY, data text NOT NULL,
      expires_at timestamptz NOT NULL DEFAULT now());
    CREATE INDEX ON sessions (expires_at);
  statistics:
    sessions: { rows: 25k, columns: { key: { width: 33 }, data: { width: 304 } } }
  transactions:
    load: |
      \set k random(1, 25000)
      SELECT * FROM sessions WHERE key = :k;
    save: |
      \set k random(1, 25000)
      UPDATE sessions SET data = repeat('d', 300), expires_at = now() + interval '14 days'
        WHERE key = :k;
    start: |
      INSERT INTO sessions VALUES (md5(random()::text), repeat('d', 300), now() + interval '14 days');
  clients:
    app:
      count: 2
      rate: 50/s
      protocol: extended
      run: { load: 6, save: 3, start: 1 }
