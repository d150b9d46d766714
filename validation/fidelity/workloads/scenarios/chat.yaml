# Channels, posts and read marks, after Mattermost.
duration: 40s
servers: { pg1: {} }
workload:
  schema: |
    CREATE TABLE channels (id bigint PRIMARY KEY, name text, posts bigint, last_post_at timestamptz);
    CREATE TABLE members (channel_id bigint REFERENCES channels, seat int, nickname text,
      viewed_at timestamptz, PRIMARY KEY (channel_id, seat));
    CREATE TABLE posts (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), channel_id bigint NOT NULL,
      user_id int NOT NULL, message text, created_at timestamptz NOT NULL DEFAULT now());
    CREATE INDEX ON posts (channel_id, created_at);
    CREATE INDEX ON posts (user_id);
  statistics:
    channels: { rows: 400 }
    members: { rows: 8000 }
    posts:
      rows: 40k
      columns:
        channel_id: { distinct: 400 }
        user_id: { distinct: 2000 }
        message: { width: 101 }
  transactions:
    send: |
      \set c random(1, 400)
      \set u random(1, 2000)
      INSERT INTO posts (channel_id, user_id, message) VALUES (:c, :u, repeat('m', 100));
      UPDATE channels SET posts = posts + 1, last_post_at = now() WHERE id = :c;
    open: |
      \set c random(1, 400)
      \set seat random(1, 20)
      SELECT * FROM posts WHERE channel_id = :c ORDER BY created_at DESC LIMIT 30;
      UPDATE members SET viewed_at = now() WHERE channel_id = :c AND seat = :seat;
    members: |
      \set c random(1, 400)
      SELECT * FROM members WHERE channel_id = :c;
  clients:
    app:
      count: 2
      rate: 50/s
      protocol: extended
      run: { send: 3, open: 4, members: 3 }
