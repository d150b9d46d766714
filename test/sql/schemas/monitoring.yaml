name: monitoring
title: Values of items with trends, and problems from triggers (after Zabbix)
duration: 1s
network: {zones: {a: us-east-1}}
hardware:
  db: {cores: 4, memory: 8GB, disk: {kind: nvme}}
servers:
  main: {zone: a, hardware: db, postgresql: {version: 15, shared_buffers: 2GB}}

workload:
  schema: |
    CREATE TABLE hosts (hostid bigint PRIMARY KEY, host varchar(128) NOT NULL, status int NOT NULL DEFAULT 0);
    CREATE TABLE items (itemid bigint PRIMARY KEY, hostid bigint NOT NULL REFERENCES hosts, key_ varchar(2048) NOT NULL, value_type int NOT NULL DEFAULT 0, delay varchar(1024) DEFAULT '60', status int NOT NULL DEFAULT 0);
    CREATE UNIQUE INDEX ON items (hostid, key_);
    CREATE TABLE history (itemid bigint NOT NULL, clock int NOT NULL DEFAULT 0, value double precision NOT NULL DEFAULT 0, ns int NOT NULL DEFAULT 0, PRIMARY KEY (itemid, clock, ns));
    CREATE TABLE trends (itemid bigint NOT NULL, clock int NOT NULL, num int NOT NULL DEFAULT 0, value_min double precision, value_avg double precision, value_max double precision, PRIMARY KEY (itemid, clock));
    CREATE TABLE triggers (triggerid bigint PRIMARY KEY, description varchar(255), value int NOT NULL DEFAULT 0, priority int NOT NULL DEFAULT 0, lastchange int DEFAULT 0);
    CREATE TABLE functions (functionid bigint PRIMARY KEY, itemid bigint NOT NULL, triggerid bigint NOT NULL);
    CREATE INDEX ON functions (itemid);
    CREATE INDEX ON functions (triggerid);
    CREATE TABLE problem (eventid bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, objectid bigint NOT NULL, clock int NOT NULL DEFAULT 0, r_clock int NOT NULL DEFAULT 0, severity int NOT NULL DEFAULT 0);
    CREATE INDEX ON problem (r_clock);
    CREATE INDEX ON problem (objectid);
    CREATE TABLE housekeeper (housekeeperid bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, tablename varchar(64), value bigint);
  statistics:
    hosts: {rows: 1000}
    items: {rows: 100k, columns: {hostid: {distinct: 1000}, key_: {distinct: 2000, width: 30}, value_type: {distinct: 5}, status: {distinct: 2}}}
    history: {rows: 10M, columns: {itemid: {distinct: 100000}, clock: {distinct: 86000}, ns: {distinct: 1000000}}}
    trends: {rows: 2000k, columns: {itemid: {distinct: 100000}, clock: {distinct: 720}}}
    triggers: {rows: 20k, columns: {value: {distinct: 2}, priority: {distinct: 6}}}
    functions: {rows: 25k, columns: {itemid: {distinct: 20000}, triggerid: {distinct: 20000}}}
    problem: {rows: 50k, columns: {objectid: {distinct: 15000}, r_clock: {distinct: 40000}, severity: {distinct: 6}}}
    housekeeper: {rows: 100}
  transactions:
    sync: |
      \set i random(1, 99990)
      \set c random(86001, 2000000000)
      BEGIN;
      INSERT INTO history (itemid, clock, ns, value) VALUES (:i, :c, 101, 0.3), (:i + 1, :c, 102, 7), (:i + 2, :c, 103, 81), (:i + 3, :c, 104, 12), (:i + 4, :c, 105, 0);
      UPDATE triggers t SET value = 1, lastchange = :c FROM functions f WHERE f.triggerid = t.triggerid AND f.itemid = :i;
      INSERT INTO problem (objectid, clock, severity) SELECT DISTINCT t.triggerid, :c, t.priority FROM triggers t JOIN functions f USING (triggerid) WHERE f.itemid = :i AND t.value = 1;
      COMMIT;
    trend: |
      \set i random(1, 100000)
      \set c random(1, 720)
      INSERT INTO trends (itemid, clock, num, value_min, value_avg, value_max)
        SELECT itemid, :c, count(*), min(value), avg(value), max(value) FROM history WHERE itemid = :i AND clock >= :c * 100 AND clock < :c * 100 + 3600 GROUP BY itemid
        ON CONFLICT (itemid, clock) DO UPDATE SET num = excluded.num, value_avg = excluded.value_avg;
    graph: |
      \set i random(1, 100000)
      \set h random(1, 1000)
      SELECT clock, ns, value FROM history WHERE itemid = :i AND clock > 80000 ORDER BY clock DESC LIMIT 200;
      SELECT itemid, count(*), avg(value), clock / 600 AS slot FROM history WHERE itemid IN (:i, 17, 4711) AND clock >= 70000 GROUP BY itemid, clock / 600;
      SELECT i.itemid, l.value FROM items i LEFT JOIN LATERAL (SELECT value FROM history h WHERE h.itemid = i.itemid ORDER BY clock DESC LIMIT 1) l ON true WHERE i.hostid = :h AND i.status = 1;
      SELECT p.eventid, h.host FROM problem p JOIN functions f ON f.triggerid = p.objectid JOIN items i USING (itemid) JOIN hosts h USING (hostid) WHERE p.r_clock = 0 ORDER BY p.severity DESC LIMIT 50;
    keep-house: |
      \set i random(1, 100000)
      DELETE FROM history WHERE ctid = ANY (ARRAY(SELECT ctid FROM history WHERE itemid = :i AND clock < 40000 LIMIT 500));
      DELETE FROM problem WHERE eventid IN (SELECT eventid FROM problem WHERE r_clock BETWEEN 1 AND 10);
  clients:
    only-sync: {zone: a, count: 1, think: 400ms, run: sync, connect: main}
    only-trend: {zone: a, count: 1, think: 400ms, run: trend, connect: main}
    only-graph: {zone: a, count: 1, think: 400ms, run: graph, connect: main}
    only-keep-house: {zone: a, count: 1, think: 400ms, run: keep-house, connect: main}
    servers: {zone: a, count: 8, rate: 20/s, run: {sync: 10, trend: 2, graph: 4, keep-house: 1}, connect: main}
