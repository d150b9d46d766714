# Page views in hash partitions, and a dashboard, after Umami.
duration: 40s
servers: { pg1: {} }
workload:
  schema: |
    CREATE TABLE views (site int NOT NULL, visit int NOT NULL, page int NOT NULL, referrer text,
      created_at timestamptz NOT NULL DEFAULT now()) PARTITION BY HASH (site);
    CREATE TABLE views_0 PARTITION OF views FOR VALUES WITH (MODULUS 3, REMAINDER 0);
    CREATE TABLE views_1 PARTITION OF views FOR VALUES WITH (MODULUS 3, REMAINDER 1);
    CREATE TABLE views_2 PARTITION OF views FOR VALUES WITH (MODULUS 3, REMAINDER 2);
    CREATE INDEX ON views (site, created_at);
    CREATE INDEX ON views (visit);
  statistics:
    views:
      rows: 60k
      columns:
        site: { distinct: 150 }
        visit: { distinct: 10000 }
        page: { distinct: 40 }
        referrer: { width: 61 }
  transactions:
    track: |
      \set s random(1, 150)
      \set v random(1, 10000)
      \set p random(1, 40)
      INSERT INTO views (site, visit, page, referrer) VALUES (:s, :v, :p, repeat('r', 60));
    visit: |
      \set v random(1, 10000)
      SELECT * FROM views WHERE visit = :v ORDER BY created_at;
    dashboard: |
      \set s random(1, 150)
      SELECT page, count(*), count(DISTINCT visit) FROM views WHERE site = :s
        GROUP BY page ORDER BY 2 DESC LIMIT 10;
  clients:
    app:
      count: 2
      rate: 50/s
      protocol: extended
      run: { track: 16, visit: 3, dashboard: 1 }
