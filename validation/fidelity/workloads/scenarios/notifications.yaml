# An inbox with a partial index on its unread entries, after GitLab's to-do list.
duration: 40s
servers: { pg1: {} }
workload:
  schema: |
    CREATE TABLE notifications (id bigserial PRIMARY KEY, user_id int NOT NULL, subject text,
      read_at timestamptz, created_at timestamptz NOT NULL DEFAULT now());
    CREATE INDEX ON notifications (user_id, id);
    CREATE INDEX ON notifications (user_id) WHERE read_at IS NULL;
  statistics:
    notifications:
      rows: 60k
      columns:
        user_id: { distinct: 2000 }
        subject: { width: 81 }
        read_at: { null_fraction: 0.1 }
  transactions:
    badge: |
      \set u random(1, 2000)
      SELECT count(*) FROM notifications WHERE user_id = :u AND read_at IS NULL;
    inbox: |
      \set u random(1, 2000)
      SELECT * FROM notifications WHERE user_id = :u ORDER BY id DESC LIMIT 15;
    notify: |
      \set u random(1, 2000)
      INSERT INTO notifications (user_id, subject) VALUES (:u, repeat('n', 80));
    dismiss: |
      \set u random(1, 2000)
      UPDATE notifications SET read_at = now() WHERE user_id = :u AND read_at IS NULL;
  clients:
    app:
      count: 2
      rate: 50/s
      protocol: prepared
      run: { badge: 5, inbox: 2, notify: 2, dismiss: 1 }
