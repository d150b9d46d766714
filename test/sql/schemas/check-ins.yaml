name: check-ins
title: Places, check-ins and who is near, by cells of a grid (the usual tutorial without PostGIS)
duration: 1s
network: {zones: {a: us-east-1}}
hardware:
  db: {cores: 4, memory: 8GB, disk: {kind: nvme}}
servers:
  main: {zone: a, hardware: db, postgresql: {version: 15, shared_buffers: 2GB}}

workload:
  schema: |
    CREATE TABLE places (id int PRIMARY KEY, name text NOT NULL, cell int NOT NULL, location point NOT NULL, tags jsonb NOT NULL DEFAULT '[]', checkins_count int NOT NULL DEFAULT 0);
    CREATE INDEX ON places (cell);
    CREATE INDEX places_location ON places USING gist (location);
    CREATE INDEX places_tags ON places USING gin (tags);
    CREATE TABLE users (id int PRIMARY KEY, name text, last_cell int, last_at timestamptz);
    CREATE INDEX ON users (last_cell);
    CREATE TABLE friends (user_id int, friend_id int, PRIMARY KEY (user_id, friend_id));
    CREATE TABLE checkins (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, user_id int NOT NULL, place_id int NOT NULL, at timestamptz NOT NULL DEFAULT now(), note text);
    CREATE INDEX ON checkins (user_id, at DESC);
    CREATE INDEX ON checkins (place_id, at DESC);
    CREATE TABLE mayors (place_id int PRIMARY KEY, user_id int NOT NULL, visits int NOT NULL);
    CREATE TABLE tracks (user_id int NOT NULL, at timestamptz NOT NULL, location point NOT NULL);
    CREATE INDEX tracks_at ON tracks USING brin (at);
  statistics:
    places: {rows: 200k, columns: {cell: {distinct: 20000}, name: {width: 20}, tags: {width: 60}}}
    users: {rows: 100k, columns: {last_cell: {distinct: 15000}}}
    friends: {rows: 1500k, columns: {user_id: {distinct: 100000}, friend_id: {distinct: 100000}}}
    checkins: {rows: 3000k, columns: {user_id: {distinct: 90000}, place_id: {distinct: 150000}}}
    mayors: {rows: 100k}
    tracks: {rows: 2000k, columns: {user_id: {distinct: 100000}, at: {distinct: 2000000, correlation: 1}}}
  transactions:
    near: |
      \set c random(1, 19990)
      SELECT p.id, p.name FROM places p WHERE p.cell IN (:c, :c + 1, :c + 2, :c + 3) ORDER BY p.location <-> point(13.4, 52.5) LIMIT 20;
      SELECT id, name FROM places ORDER BY location <-> point(13.4, 52.5) LIMIT 10;
      SELECT id, name FROM places WHERE tags @> '["coffee"]' AND cell BETWEEN :c AND :c + 40;
      SELECT id FROM places WHERE location <@ box '((13.3,52.4),(13.5,52.6))' LIMIT 50;
    check-in: |
      \set u random(1, 100000)
      \set p random(1, 150000)
      BEGIN;
      INSERT INTO checkins (user_id, place_id) VALUES (:u, :p);
      UPDATE places SET checkins_count = checkins_count + 1 WHERE id = :p;
      UPDATE users SET last_cell = p.cell, last_at = now() FROM places p WHERE p.id = :p AND users.id = :u;
      INSERT INTO mayors (place_id, user_id, visits) SELECT place_id, user_id, count(*) FROM checkins WHERE place_id = :p AND at > now() - interval '60 days' GROUP BY place_id, user_id ORDER BY 3 DESC LIMIT 1
        ON CONFLICT (place_id) DO UPDATE SET user_id = excluded.user_id, visits = excluded.visits;
      COMMIT;
    friends: |
      \set u random(1, 100000)
      SELECT DISTINCT ON (f.friend_id) f.friend_id, c.place_id, c.at FROM friends f JOIN checkins c ON c.user_id = f.friend_id WHERE f.user_id = :u ORDER BY f.friend_id, c.at DESC;
      SELECT u.id FROM users u JOIN friends f ON f.friend_id = u.id WHERE f.user_id = :u AND u.last_cell IN (SELECT last_cell FROM users WHERE id = :u);
      WITH RECURSIVE reach(id, hops) AS (SELECT :u::int, 0 UNION SELECT f.friend_id, r.hops + 1 FROM reach r JOIN friends f ON f.user_id = r.id WHERE r.hops < 2) SELECT count(DISTINCT id) FROM reach;
    track: |
      \set u random(1, 100000)
      INSERT INTO tracks SELECT :u, now() + g * interval '1 second', point(13.4 + g / 1000.0, 52.5) FROM generate_series(1, 30) g;
  clients:
    only-near: {zone: a, count: 1, think: 400ms, run: near, connect: main}
    only-check-in: {zone: a, count: 1, think: 400ms, run: check-in, connect: main}
    only-friends: {zone: a, count: 1, think: 400ms, run: friends, connect: main}
    only-track: {zone: a, count: 1, think: 400ms, run: track, connect: main}
    phones: {zone: a, count: 8, rate: 15/s, run: {near: 4, check-in: 4, friends: 2, track: 4}, connect: main}
