name: telemetry
title: 'Devices send readings: partitions by day, roll-ups by the hour (the usual tutorial of telemetry)'
duration: 1s
network: {zones: {a: us-east-1}}
hardware:
  db: {cores: 4, memory: 8GB, disk: {kind: nvme}}
servers:
  main: {zone: a, hardware: db, postgresql: {version: 15, shared_buffers: 2GB}}

workload:
  now: 2024-03-03 12:00
  schema: |
    CREATE TABLE devices (id int PRIMARY KEY, site int NOT NULL, model text, meta jsonb);
    CREATE TABLE readings (device_id int NOT NULL, at timestamptz NOT NULL DEFAULT now(), temperature real, humidity real,
      battery smallint) PARTITION BY RANGE (at);
    CREATE INDEX ON readings (device_id, at DESC);
    CREATE TABLE latest (device_id int PRIMARY KEY, at timestamptz, temperature real, humidity real);
    CREATE TABLE readings_hourly (device_id int, hour timestamptz, mean real, low real, high real, n int,
      PRIMARY KEY (device_id, hour));
    CREATE TABLE alerts (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, device_id int REFERENCES devices,
      raised timestamptz DEFAULT now(), cleared timestamptz, kind text);
    CREATE INDEX ON alerts (device_id) WHERE cleared IS NULL;
  partitions:
    readings: {from: 2024-03-01, to: 2024-03-05, every: 1 day}
  statistics:
    devices: {rows: 5000, columns: {site: {distinct: 50}}}
    readings: {rows: 4000k, columns: {device_id: {distinct: 5000}}}
    latest: {rows: 5000}
    readings_hourly: {rows: 500k, columns: {device_id: {distinct: 5000}, hour: {distinct: 100}}}
    alerts: {rows: 20k, columns: {device_id: {distinct: 3000}, kind: {distinct: 4}}}
  transactions:
    send: |
      \set d random(1, 5000)
      INSERT INTO readings (device_id, temperature, humidity, battery) VALUES
        (:d, 20.5, 41, 90), (:d, 20.6, 41, 90), (:d, 20.6, 42, 90), (:d, 20.7, 42, 89);
      INSERT INTO latest (device_id, at, temperature, humidity) VALUES (:d, now(), 20.7, 42)
        ON CONFLICT (device_id) DO UPDATE SET at = excluded.at, temperature = excluded.temperature, humidity = excluded.humidity
        WHERE latest.at < excluded.at;
    roll-up: |
      \set d random(1, 5000)
      INSERT INTO readings_hourly (device_id, hour, mean, low, high, n)
        SELECT device_id, date_trunc('hour', at), avg(temperature), min(temperature), max(temperature), count(*)
        FROM readings WHERE device_id = :d AND at >= '2024-03-03' AND at < '2024-03-04'
        GROUP BY device_id, date_trunc('hour', at)
        ON CONFLICT (device_id, hour) DO UPDATE SET mean = excluded.mean, low = excluded.low, high = excluded.high, n = excluded.n;
    chart: |
      \set d random(1, 5000)
      \set s random(1, 50)
      SELECT at, temperature, temperature - lag(temperature) OVER (ORDER BY at) AS step FROM readings
        WHERE device_id = :d AND at >= '2024-03-02' ORDER BY at LIMIT 500;
      SELECT d.id, r.at, r.temperature FROM devices d
        CROSS JOIN LATERAL (SELECT at, temperature FROM readings WHERE device_id = d.id AND at >= '2024-03-03' ORDER BY at DESC LIMIT 1) r
        WHERE d.site = :s;
      SELECT t.hour, h.mean FROM generate_series(timestamptz '2024-03-03', timestamptz '2024-03-03 23:00', interval '1 hour') AS t(hour)
        LEFT JOIN readings_hourly h ON h.hour = t.hour AND h.device_id = :d;
    alarm: |
      \set d random(1, 5000)
      BEGIN;
      UPDATE alerts SET cleared = now() WHERE device_id = :d AND cleared IS NULL;
      INSERT INTO alerts (device_id, kind)
        SELECT l.device_id, 'heat' FROM latest l JOIN devices d ON d.id = l.device_id
        WHERE l.device_id = :d AND l.temperature > 30 AND d.meta @> '{"outdoor": false}';
      COMMIT;
  clients:
    only-send: {zone: a, count: 1, think: 400ms, run: send, connect: main}
    only-roll-up: {zone: a, count: 1, think: 400ms, run: roll-up, connect: main}
    only-chart: {zone: a, count: 1, think: 400ms, run: chart, connect: main}
    only-alarm: {zone: a, count: 1, think: 400ms, run: alarm, connect: main}
    devices: {zone: a, count: 8, rate: 20/s, run: {send: 10, roll-up: 1, chart: 2, alarm: 1}, connect: main}
