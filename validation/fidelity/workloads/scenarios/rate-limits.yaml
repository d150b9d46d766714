# Counters that every request upserts, after rate-limiter-flexible.
duration: 40s
servers: { pg1: {} }
workload:
  schema: |
    CREATE TABLE limits (key bigint PRIMARY KEY, points int NOT NULL, expires_at timestamptz);
  statistics:
    limits: { rows: 5000 }
  transactions:
    consume: |
      \set k random_zipfian(1, 5000, 1.1)
      INSERT INTO limits VALUES (:k, 1, now()) ON CONFLICT (key)
        DO UPDATE SET points = limits.points + 1, expires_at = excluded.expires_at RETURNING points;
    peek: |
      \set k random(1, 5000)
      SELECT points, expires_at FROM limits WHERE key = :k;
  clients:
    app:
      count: 2
      rate: 50/s
      protocol: prepared
      run: { consume: 4, peek: 1 }
