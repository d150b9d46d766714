# A time series for each monitored item, after Zabbix.
duration: 40s
servers: { pg1: {} }
workload:
  schema: |
    CREATE TABLE history (item int NOT NULL, clock timestamptz NOT NULL DEFAULT now(),
      value double precision NOT NULL);
    CREATE INDEX ON history (item, clock);
  statistics:
    history: { rows: 100k, columns: { item: { distinct: 1000 } } }
  transactions:
    collect: |
      \set a random(1, 1000)
      \set b random(1, 1000)
      \set c random(1, 1000)
      \set d random(1, 1000)
      INSERT INTO history (item, value) VALUES (:a, 0.5), (:b, 1.5), (:c, 2.5), (:d, 3.5);
    latest: |
      \set i random(1, 1000)
      SELECT clock, value FROM history WHERE item = :i ORDER BY clock DESC LIMIT 1;
    graph: |
      \set i random(1, 1000)
      SELECT clock, value FROM history WHERE item = :i AND clock > now() - interval '90 days'
        ORDER BY clock;
  clients:
    app:
      count: 2
      rate: 50/s
      protocol: simple
      run: { collect: 6, latest: 3, graph: 1 }
