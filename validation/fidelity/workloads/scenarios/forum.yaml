# Topics that each reply moves to the top, after Discourse.
duration: 40s
servers: { pg1: {} }
workload:
  schema: |
    CREATE TABLE users (id serial PRIMARY KEY, username text, bio text);
    CREATE TABLE topics (id serial PRIMARY KEY, user_id int NOT NULL REFERENCES users, title text,
      views int, bumped_at timestamptz NOT NULL DEFAULT now());
    CREATE INDEX ON topics (bumped_at);
    CREATE TABLE posts (id serial PRIMARY KEY, topic_id int NOT NULL REFERENCES topics,
      user_id int NOT NULL REFERENCES users, body text, created_at timestamptz DEFAULT now());
    CREATE INDEX ON posts (topic_id, id);
  statistics:
    users: { rows: 5000, columns: { username: { width: 12 }, bio: { width: 100 } } }
    topics: { rows: 3000, columns: { title: { width: 60 } } }
    posts: { rows: 24k, columns: { body: { width: 504 } } }
  transactions:
    latest: |
      SELECT t.*, u.username FROM topics t JOIN users u ON u.id = t.user_id
        ORDER BY t.bumped_at DESC LIMIT 30;
    topic: |
      \set t random(1, 3000)
      SELECT p.*, u.username FROM posts p JOIN users u ON u.id = p.user_id
        WHERE p.topic_id = :t ORDER BY p.id LIMIT 20;
      UPDATE topics SET views = views + 1 WHERE id = :t;
    reply: |
      \set t random(1, 3000)
      \set u random(1, 5000)
      BEGIN;
      INSERT INTO posts (topic_id, user_id, body) VALUES (:t, :u, repeat('p', 500));
      UPDATE topics SET bumped_at = now() WHERE id = :t;
      COMMIT;
  clients:
    app:
      count: 2
      rate: 50/s
      protocol: simple
      run: { latest: 3, topic: 5, reply: 2 }
