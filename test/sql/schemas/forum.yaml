name: forum
title: Topics, posts and what readers have seen of them (after Discourse)
duration: 1s
network: {zones: {a: us-east-1}}
hardware:
  db: {cores: 4, memory: 8GB, disk: {kind: nvme}}
servers:
  main: {zone: a, hardware: db, postgresql: {version: 15, shared_buffers: 2GB}}

workload:
  schema: |
    CREATE TABLE users (id serial PRIMARY KEY, username varchar(60) NOT NULL UNIQUE, trust_level int NOT NULL DEFAULT 0, last_seen_at timestamp, views int DEFAULT 0);
    CREATE TABLE categories (id serial PRIMARY KEY, name varchar(50) NOT NULL, parent_category_id int, topic_count int DEFAULT 0);
    CREATE TABLE topics (id serial PRIMARY KEY, title varchar NOT NULL, category_id int, user_id int, posts_count int NOT NULL DEFAULT 0, highest_post_number int NOT NULL DEFAULT 0,
      bumped_at timestamp NOT NULL DEFAULT now(), deleted_at timestamp, archetype varchar NOT NULL DEFAULT 'regular', visible boolean NOT NULL DEFAULT true);
    CREATE INDEX idx_topics_front_page ON topics (deleted_at, visible, archetype, category_id, id);
    CREATE INDEX ON topics (bumped_at) WHERE deleted_at IS NULL;
    CREATE TABLE posts (id serial PRIMARY KEY, user_id int, topic_id int NOT NULL, post_number int NOT NULL, raw text NOT NULL, cooked text NOT NULL, reply_to_post_number int, like_count int DEFAULT 0,
      created_at timestamp DEFAULT now(), deleted_at timestamp);
    CREATE UNIQUE INDEX ON posts (topic_id, post_number);
    CREATE INDEX ON posts (user_id, created_at);
    CREATE TABLE topic_users (user_id int, topic_id int, last_read_post_number int, notification_level int NOT NULL DEFAULT 1, total_msecs_viewed int NOT NULL DEFAULT 0, PRIMARY KEY (user_id, topic_id));
    CREATE TABLE post_search_data (post_id int PRIMARY KEY, search_data tsvector);
    CREATE INDEX idx_search_post ON post_search_data USING gin (search_data);
    CREATE TABLE notifications (id bigserial PRIMARY KEY, user_id int NOT NULL, notification_type int NOT NULL, read boolean NOT NULL DEFAULT false, data varchar(1000), created_at timestamp DEFAULT now());
    CREATE INDEX ON notifications (user_id, id) WHERE NOT read;
  statistics:
    users: {rows: 50k, columns: {trust_level: {distinct: 5}}}
    categories: {rows: 60, columns: {parent_category_id: {distinct: 10, null_fraction: 0.5}}}
    topics: {rows: 100k, columns: {title: {width: 50}, category_id: {distinct: 60}, user_id: {distinct: 20000}, deleted_at: {null_fraction: 0.97}, bumped_at: {correlation: 0.9}}}
    posts: {rows: 1500k, columns: {user_id: {distinct: 30000}, topic_id: {distinct: 100000}, post_number: {distinct: 300}, raw: {width: 300}, cooked: {width: 400}}}
    topic_users: {rows: 2000k, columns: {user_id: {distinct: 50000}, topic_id: {distinct: 100000}}}
    post_search_data: {rows: 1500k, columns: {search_data: {width: 250}}}
    notifications: {rows: 2000k, columns: {user_id: {distinct: 50000}, notification_type: {distinct: 12}, data: {width: 150}}}
  transactions:
    latest: |
      \set u random(1, 50000)
      \set c random(1, 60)
      SELECT t.id, t.title, tu.last_read_post_number FROM topics t LEFT JOIN topic_users tu ON tu.topic_id = t.id AND tu.user_id = :u
        WHERE t.deleted_at IS NULL AND t.visible ORDER BY t.bumped_at DESC LIMIT 30;
      WITH RECURSIVE sub AS (SELECT id FROM categories WHERE id = :c UNION ALL SELECT c.id FROM categories c JOIN sub ON c.parent_category_id = sub.id)
      SELECT count(*) FROM topics WHERE category_id IN (SELECT id FROM sub) AND deleted_at IS NULL;
      SELECT count(*) FROM notifications WHERE user_id = :u AND NOT read;
    topic: |
      \set u random(1, 50000)
      \set t random(1, 100000)
      SELECT p.id, p.cooked, u.username FROM posts p JOIN users u ON u.id = p.user_id WHERE p.topic_id = :t AND p.post_number BETWEEN 1 AND 20 ORDER BY p.post_number;
      INSERT INTO topic_users (user_id, topic_id, last_read_post_number, total_msecs_viewed) VALUES (:u, :t, 20, 4000)
        ON CONFLICT (user_id, topic_id) DO UPDATE SET last_read_post_number = greatest(topic_users.last_read_post_number, excluded.last_read_post_number), total_msecs_viewed = topic_users.total_msecs_viewed + 4000;
      UPDATE users SET last_seen_at = now() WHERE id = :u AND (last_seen_at IS NULL OR last_seen_at < now() - interval '1 minute');
    reply: |
      \set u random(1, 50000)
      \set t random(1, 100000)
      \set n random(301, 2000000000)
      BEGIN;
      UPDATE topics SET highest_post_number = highest_post_number + 1, posts_count = posts_count + 1, bumped_at = now() WHERE id = :t RETURNING highest_post_number;
      WITH p AS (INSERT INTO posts (user_id, topic_id, post_number, raw, cooked) VALUES (:u, :t, :n, 'yes', '<p>yes</p>') RETURNING id)
      INSERT INTO post_search_data (post_id, search_data) SELECT id, to_tsvector('english', 'yes') FROM p ON CONFLICT (post_id) DO UPDATE SET search_data = excluded.search_data;
      INSERT INTO notifications (user_id, notification_type, data) SELECT DISTINCT tu.user_id, 9, '{}' FROM topic_users tu WHERE tu.topic_id = :t AND tu.notification_level > 1 AND tu.user_id <> :u;
      COMMIT;
    search: |
      SELECT p.id, ts_rank(d.search_data, q) FROM post_search_data d JOIN posts p ON p.id = d.post_id, to_tsquery('english', 'upgrade & docker') q
        WHERE d.search_data @@ q AND p.deleted_at IS NULL ORDER BY 2 DESC LIMIT 50;
  clients:
    only-latest: {zone: a, count: 1, think: 400ms, run: latest, connect: main}
    only-topic: {zone: a, count: 1, think: 400ms, run: topic, connect: main}
    only-reply: {zone: a, count: 1, think: 400ms, run: reply, connect: main}
    only-search: {zone: a, count: 1, think: 400ms, run: search, connect: main}
    readers: {zone: a, count: 8, rate: 15/s, run: {latest: 5, topic: 8, reply: 2, search: 1}, connect: main}
