name: outbox
title: Events of aggregates with an outbox and projections (the patterns of event sourcing)
duration: 1s
network: {zones: {a: us-east-1}}
hardware:
  db: {cores: 4, memory: 8GB, disk: {kind: nvme}}
servers:
  main: {zone: a, hardware: db, postgresql: {version: 15, shared_buffers: 2GB}}

workload:
  schema: |
    CREATE TABLE streams (id uuid PRIMARY KEY, type text NOT NULL, version int NOT NULL DEFAULT 0);
    CREATE TABLE events (position bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, stream_id uuid NOT NULL, version int NOT NULL, type text NOT NULL, data jsonb NOT NULL, metadata jsonb, created timestamptz NOT NULL DEFAULT now(), UNIQUE (stream_id, version));
    CREATE INDEX ON events (type, position);
    CREATE TABLE outbox (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, topic text NOT NULL, payload jsonb NOT NULL, created timestamptz DEFAULT now());
    CREATE TABLE snapshots (stream_id uuid PRIMARY KEY, version int NOT NULL, state jsonb NOT NULL);
    CREATE TABLE subscriptions (name text PRIMARY KEY, position bigint NOT NULL DEFAULT 0);
    CREATE TABLE order_view (id uuid PRIMARY KEY, customer int, total numeric DEFAULT 0, items int DEFAULT 0, state text);
    CREATE INDEX ON order_view (customer);
    CREATE TABLE processed (consumer text, message_id bigint, PRIMARY KEY (consumer, message_id));
  statistics:
    streams: {rows: 300k, columns: {type: {distinct: 5, width: 8}}}
    events: {rows: 3000k, columns: {stream_id: {distinct: 300000}, version: {distinct: 50}, type: {distinct: 20, width: 14}, data: {width: 180}, metadata: {width: 80}}}
    outbox: {rows: 5000, columns: {topic: {distinct: 5, width: 8}, payload: {width: 250}}}
    snapshots: {rows: 50k, columns: {state: {width: 400}}}
    subscriptions: {rows: 8}
    order_view: {rows: 300k, columns: {customer: {distinct: 50000}, state: {distinct: 5, width: 8}}}
    processed: {rows: 500k, columns: {consumer: {distinct: 4, width: 10}, message_id: {distinct: 400000}}}
  transactions:
    append: |
      \set s random(1, 300000)
      BEGIN;
      UPDATE streams SET version = version + 2 WHERE id = md5(:s::text)::uuid AND version >= 0 RETURNING version;
      WITH e AS (INSERT INTO events (stream_id, version, type, data) SELECT md5(:s::text)::uuid, v.n, v.type, '{}' FROM (VALUES (1001, 'ItemAdded'), (1002, 'OrderPlaced')) AS v(n, type) RETURNING position, type, data)
      INSERT INTO outbox (topic, payload) SELECT 'orders', jsonb_build_object('type', type, 'data', data) FROM e;
      COMMIT;
    load: |
      \set s random(1, 300000)
      SELECT version, state FROM snapshots WHERE stream_id = md5(:s::text)::uuid;
      SELECT type, data FROM events WHERE stream_id = md5(:s::text)::uuid AND version > 10 ORDER BY version;
    relay: |
      WITH batch AS (DELETE FROM outbox WHERE id IN (SELECT id FROM outbox ORDER BY id LIMIT 20 FOR UPDATE SKIP LOCKED) RETURNING id, topic, payload)
      SELECT id, topic, payload FROM batch ORDER BY id;
    project: |
      \set p random(1, 2999900)
      BEGIN;
      SELECT position FROM subscriptions WHERE name = 'order_view' FOR UPDATE;
      INSERT INTO order_view (id, items, state) SELECT stream_id, count(*), max(type) FROM events WHERE position > :p AND position <= :p + 50 GROUP BY stream_id
        ON CONFLICT (id) DO UPDATE SET items = order_view.items + excluded.items, state = excluded.state;
      UPDATE subscriptions SET position = (SELECT max(position) FROM events) WHERE name = 'order_view';
      COMMIT;
    consume: |
      \set m random(1, 2000000000)
      \set c random(1, 50000)
      BEGIN;
      INSERT INTO processed (consumer, message_id) VALUES ('mailer', :m) ON CONFLICT DO NOTHING;
      UPDATE order_view SET state = 'mailed' WHERE customer = :c AND state = 'placed';
      COMMIT;
    snapshot: |
      \set s random(1, 300000)
      MERGE INTO snapshots t USING (SELECT stream_id, max(version) AS version FROM events WHERE stream_id = md5(:s::text)::uuid GROUP BY stream_id) e ON t.stream_id = e.stream_id
        WHEN MATCHED THEN UPDATE SET version = e.version, state = '{}' WHEN NOT MATCHED THEN INSERT VALUES (e.stream_id, e.version, '{}');
  clients:
    only-append: {zone: a, count: 1, think: 400ms, run: append, connect: main}
    only-load: {zone: a, count: 1, think: 400ms, run: load, connect: main}
    only-relay: {zone: a, count: 1, think: 400ms, run: relay, connect: main}
    only-project: {zone: a, count: 1, think: 400ms, run: project, connect: main}
    only-consume: {zone: a, count: 1, think: 400ms, run: consume, connect: main}
    only-snapshot: {zone: a, count: 1, think: 400ms, run: snapshot, connect: main}
    app: {zone: a, count: 8, rate: 20/s, run: {append: 6, load: 6, relay: 3, project: 1, consume: 3, snapshot: 1}, connect: main}
