# Streams of events, which consumers also read in global order, after Message DB.
duration: 40s
servers: { pg1: {} }
workload:
  schema: |
    CREATE TABLE messages (position bigserial PRIMARY KEY,
      id uuid NOT NULL UNIQUE DEFAULT gen_random_uuid(), stream int NOT NULL, data text,
      written_at timestamptz NOT NULL DEFAULT now());
    CREATE INDEX ON messages (stream, position);
  statistics:
    messages: { rows: 36k, columns: { stream: { distinct: 3000 }, data: { width: 254 } } }
  transactions:
    append: |
      \set s random(1, 3000)
      BEGIN;
      SELECT pg_advisory_xact_lock(:s);
      SELECT max(position) FROM messages WHERE stream = :s;
      INSERT INTO messages (stream, data) VALUES (:s, repeat('e', 250));
      COMMIT;
    replay: |
      \set s random(1, 3000)
      SELECT * FROM messages WHERE stream = :s ORDER BY position;
    consume: |
      \set p random(1, 35000)
      SELECT * FROM messages WHERE position > :p ORDER BY position LIMIT 100;
  clients:
    app:
      count: 2
      rate: 50/s
      protocol: prepared
      run: { append: 5, replay: 3, consume: 2 }
