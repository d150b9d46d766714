# Statuses, follows and favourites, after Mastodon.
duration: 40s
servers: { pg1: {} }
workload:
  schema: |
    CREATE TABLE accounts (id bigserial PRIMARY KEY, username text, note text, statuses int);
    CREATE TABLE follows (id bigserial PRIMARY KEY, account_id bigint NOT NULL REFERENCES accounts,
      target_id bigint NOT NULL REFERENCES accounts);
    CREATE INDEX ON follows (account_id);
    CREATE TABLE statuses (id bigserial PRIMARY KEY, account_id bigint NOT NULL REFERENCES accounts,
      body text, created_at timestamptz NOT NULL DEFAULT now());
    CREATE INDEX ON statuses (account_id, id DESC);
    CREATE TABLE favourites (id bigserial PRIMARY KEY, account_id bigint NOT NULL REFERENCES accounts,
      status_id bigint NOT NULL REFERENCES statuses);
    CREATE INDEX ON favourites (status_id);
  statistics:
    accounts: { rows: 2000, columns: { note: { width: 120 } } }
    follows: { rows: 10k }
    statuses: { rows: 40k, columns: { body: { width: 184 } } }
    favourites: { rows: 20k }
  transactions:
    home: |
      \set a random(1, 2000)
      SELECT s.* FROM follows f JOIN statuses s ON s.account_id = f.target_id
        WHERE f.account_id = :a ORDER BY s.created_at DESC LIMIT 20;
    profile: |
      \set a random(1, 2000)
      SELECT * FROM accounts WHERE id = :a;
      SELECT * FROM statuses WHERE account_id = :a ORDER BY id DESC LIMIT 10;
    post: |
      \set a random(1, 2000)
      BEGIN;
      INSERT INTO statuses (account_id, body) VALUES (:a, repeat('s', 180));
      UPDATE accounts SET statuses = statuses + 1 WHERE id = :a;
      COMMIT;
    favour: |
      \set a random(1, 2000)
      \set s random(36001, 40000)
      INSERT INTO favourites (account_id, status_id) VALUES (:a, :s);
  clients:
    app:
      count: 2
      rate: 50/s
      protocol: extended
      run: { home: 2, profile: 4, post: 2, favour: 2 }
