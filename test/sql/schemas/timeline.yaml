name: timeline
title: 'A timeline of posts: follows, likes, fan-out on write (the usual tutorial of a micro blog)'
duration: 1s
network: {zones: {a: us-east-1}}
hardware:
  db: {cores: 4, memory: 8GB, disk: {kind: nvme}}
servers:
  main: {zone: a, hardware: db, postgresql: {version: 15, shared_buffers: 2GB}}

workload:
  schema: |
    CREATE TABLE users (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, handle text NOT NULL UNIQUE,
      followers_count int NOT NULL DEFAULT 0);
    CREATE TABLE follows (follower_id bigint REFERENCES users, followee_id bigint REFERENCES users,
      since timestamptz DEFAULT now(), PRIMARY KEY (follower_id, followee_id));
    CREATE INDEX ON follows (followee_id);
    CREATE TABLE posts (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, author_id bigint NOT NULL REFERENCES users,
      body text NOT NULL, created timestamptz NOT NULL DEFAULT now(), likes_count int NOT NULL DEFAULT 0);
    CREATE INDEX ON posts (author_id, id DESC);
    CREATE TABLE likes (user_id bigint, post_id bigint REFERENCES posts, created timestamptz DEFAULT now(),
      PRIMARY KEY (user_id, post_id));
    CREATE TABLE feed (user_id bigint, post_id bigint, PRIMARY KEY (user_id, post_id));
  statistics:
    users: {rows: 100k, columns: {handle: {width: 14}}}
    follows: {rows: 2000k, columns: {follower_id: {distinct: 100000}, followee_id: {distinct: 50000}}}
    posts: {rows: 3000k, columns: {author_id: {distinct: 50000}, body: {width: 120}}}
    likes: {rows: 5000k, columns: {user_id: {distinct: 100000}, post_id: {distinct: 1000000}}}
    feed: {rows: 10M, columns: {user_id: {distinct: 100000}, post_id: {distinct: 3000000}}}
  transactions:
    post: |
      \set me random(1, 50000)
      WITH fresh AS (
        INSERT INTO posts (author_id, body) VALUES (:me, 'a few words about the day') RETURNING id, author_id
      )
      INSERT INTO feed (user_id, post_id)
        SELECT f.follower_id, fresh.id FROM fresh JOIN follows f ON f.followee_id = fresh.author_id
        ON CONFLICT DO NOTHING;
    follow: |
      \set me random(1, 100000)
      \set you random(1, 50000)
      BEGIN;
      INSERT INTO follows (follower_id, followee_id) VALUES (:me, :you) ON CONFLICT DO NOTHING;
      UPDATE users SET followers_count = (SELECT count(*) FROM follows WHERE followee_id = :you)
        WHERE id = :you;
      COMMIT;
    like: |
      \set me random(1, 100000)
      \set post random(1, 1000000)
      BEGIN;
      INSERT INTO likes (user_id, post_id) VALUES (:me, :post)
        ON CONFLICT (user_id, post_id) DO UPDATE SET created = excluded.created;
      UPDATE posts SET likes_count = likes_count + 1 WHERE id = :post;
      COMMIT;
    read: |
      \set me random(1, 100000)
      SELECT p.id, p.body, u.handle FROM follows f
        CROSS JOIN LATERAL (SELECT id, author_id, body FROM posts WHERE author_id = f.followee_id
          ORDER BY id DESC LIMIT 5) p
        JOIN users u ON u.id = p.author_id
        WHERE f.follower_id = :me ORDER BY p.id DESC LIMIT 20;
      SELECT p.id, EXISTS (SELECT FROM likes l WHERE l.user_id = :me AND l.post_id = p.id) AS liked
        FROM feed JOIN posts p ON p.id = feed.post_id
        WHERE feed.user_id = :me ORDER BY feed.post_id DESC LIMIT 20;
      SELECT u.id FROM users u WHERE u.id IN (
          SELECT b.followee_id FROM follows a JOIN follows b ON b.follower_id = a.followee_id
          WHERE a.follower_id = :me
          EXCEPT SELECT followee_id FROM follows WHERE follower_id = :me) LIMIT 10;
  clients:
    only-post: {zone: a, count: 1, think: 400ms, run: post, connect: main}
    only-follow: {zone: a, count: 1, think: 400ms, run: follow, connect: main}
    only-like: {zone: a, count: 1, think: 400ms, run: like, connect: main}
    only-read: {zone: a, count: 1, think: 400ms, run: read, connect: main}
    app: {zone: a, count: 8, rate: 20/s, run: {post: 1, follow: 1, like: 3, read: 5}, connect: main}
