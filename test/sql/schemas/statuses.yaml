name: statuses
title: Statuses, follows and home feeds with snowflake keys (after Mastodon)
duration: 1s
network: {zones: {a: us-east-1}}
hardware:
  db: {cores: 4, memory: 8GB, disk: {kind: nvme}}
servers:
  main: {zone: a, hardware: db, postgresql: {version: 15, shared_buffers: 2GB}}

workload:
  schema: |
    CREATE TABLE accounts (id bigint PRIMARY KEY, username varchar NOT NULL, domain varchar);
    CREATE UNIQUE INDEX ON accounts (lower(username), coalesce(lower(domain), ''));
    CREATE TABLE account_stats (id bigserial PRIMARY KEY, account_id bigint NOT NULL UNIQUE, statuses_count bigint NOT NULL DEFAULT 0, followers_count bigint NOT NULL DEFAULT 0, last_status_at timestamp);
    CREATE SEQUENCE statuses_id_seq;
    CREATE TABLE statuses (id bigint PRIMARY KEY DEFAULT nextval('statuses_id_seq'), account_id bigint NOT NULL, text text NOT NULL DEFAULT '', created_at timestamp NOT NULL DEFAULT now(), in_reply_to_id bigint, reblog_of_id bigint,
      visibility int NOT NULL DEFAULT 0, deleted_at timestamp);
    CREATE INDEX index_statuses_20190820 ON statuses (account_id, id DESC, visibility) WHERE deleted_at IS NULL;
    CREATE INDEX ON statuses (in_reply_to_id) WHERE in_reply_to_id IS NOT NULL;
    CREATE INDEX ON statuses (reblog_of_id, account_id);
    CREATE TABLE follows (id bigserial PRIMARY KEY, account_id bigint NOT NULL, target_account_id bigint NOT NULL, UNIQUE (account_id, target_account_id));
    CREATE INDEX ON follows (target_account_id, account_id);
    CREATE TABLE favourites (id bigserial PRIMARY KEY, account_id bigint NOT NULL, status_id bigint NOT NULL, UNIQUE (account_id, status_id));
    CREATE INDEX ON favourites (status_id);
    CREATE TABLE status_stats (id bigserial PRIMARY KEY, status_id bigint NOT NULL UNIQUE, replies_count bigint NOT NULL DEFAULT 0, favourites_count bigint NOT NULL DEFAULT 0);
    CREATE TABLE blocks (account_id bigint, target_account_id bigint, PRIMARY KEY (account_id, target_account_id));
  statistics:
    accounts: {rows: 100k, columns: {username: {distinct: 90000}, domain: {distinct: 5000, null_fraction: 0.1}}}
    account_stats: {rows: 100k, columns: {account_id: {distinct: 100000}}}
    statuses: {rows: 2000k, columns: {account_id: {distinct: 60000}, text: {width: 180}, in_reply_to_id: {distinct: 400000, null_fraction: 0.6}, reblog_of_id: {distinct: 200000, null_fraction: 0.7}, visibility: {distinct: 4}, deleted_at: {null_fraction: 0.99}}}
    follows: {rows: 1500k, columns: {account_id: {distinct: 50000}, target_account_id: {distinct: 90000}}}
    favourites: {rows: 2000k, columns: {account_id: {distinct: 40000}, status_id: {distinct: 800000}}}
    status_stats: {rows: 900k, columns: {status_id: {distinct: 900000}}}
    blocks: {rows: 20k, columns: {account_id: {distinct: 5000}, target_account_id: {distinct: 9000}}}
  transactions:
    home: |
      \set me random(1, 50000)
      SELECT s.id, s.text FROM statuses s WHERE s.account_id IN (SELECT target_account_id FROM follows WHERE account_id = :me) AND s.deleted_at IS NULL
        AND NOT EXISTS (SELECT FROM blocks b WHERE b.account_id = :me AND b.target_account_id = s.account_id) ORDER BY s.id DESC LIMIT 20;
      SELECT st.status_id, st.favourites_count FROM status_stats st WHERE st.status_id = ANY (ARRAY[:me * 3, :me * 5, :me * 7]);
    thread: |
      \set s random(1, 2000000)
      WITH RECURSIVE search_tree(id, in_reply_to_id, path) AS (
        SELECT id, in_reply_to_id, ARRAY[id] FROM statuses WHERE id = :s
        UNION ALL
        SELECT statuses.id, statuses.in_reply_to_id, path || statuses.id FROM search_tree JOIN statuses ON statuses.id = search_tree.in_reply_to_id WHERE NOT statuses.id = ANY (path)
      )
      SELECT id FROM search_tree ORDER BY path;
      SELECT id FROM statuses WHERE in_reply_to_id = :s AND deleted_at IS NULL ORDER BY id LIMIT 40;
    publish: |
      \set me random(1, 60000)
      BEGIN;
      INSERT INTO statuses (account_id, text) VALUES (:me, 'hello, all') RETURNING id;
      INSERT INTO account_stats (account_id, statuses_count, last_status_at) VALUES (:me, 1, now())
        ON CONFLICT (account_id) DO UPDATE SET statuses_count = account_stats.statuses_count + 1, last_status_at = now();
      COMMIT;
    favourite: |
      \set me random(1, 40000)
      \set s random(1, 800000)
      WITH f AS (INSERT INTO favourites (account_id, status_id) VALUES (:me, :s) ON CONFLICT (account_id, status_id) DO NOTHING RETURNING status_id)
      UPDATE status_stats SET favourites_count = favourites_count + 1 FROM f WHERE status_stats.status_id = f.status_id;
    unfollow: |
      \set me random(1, 50000)
      DELETE FROM follows f USING accounts a WHERE a.id = f.target_account_id AND f.account_id = :me AND a.domain = 'gone.example';
  clients:
    only-home: {zone: a, count: 1, think: 400ms, run: home, connect: main}
    only-thread: {zone: a, count: 1, think: 400ms, run: thread, connect: main}
    only-publish: {zone: a, count: 1, think: 400ms, run: publish, connect: main}
    only-favourite: {zone: a, count: 1, think: 400ms, run: favourite, connect: main}
    only-unfollow: {zone: a, count: 1, think: 400ms, run: unfollow, connect: main}
    web: {zone: a, count: 8, rate: 20/s, run: {home: 6, thread: 3, publish: 2, favourite: 4, unfollow: 1}, connect: main}
