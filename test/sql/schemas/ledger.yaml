name: ledger
title: Double entry with idempotency keys and balances (after the API of Stripe)
duration: 1s
network: {zones: {a: us-east-1}}
hardware:
  db: {cores: 4, memory: 8GB, disk: {kind: nvme}}
servers:
  main: {zone: a, hardware: db, postgresql: {version: 15, shared_buffers: 2GB}}

workload:
  schema: |
    CREATE TABLE accounts (id bigint PRIMARY KEY, owner bigint NOT NULL, currency char(3) NOT NULL, balance bigint NOT NULL DEFAULT 0, version bigint NOT NULL DEFAULT 0, CHECK (balance > -100000000));
    CREATE INDEX ON accounts (owner);
    CREATE TABLE idempotency_keys (key text PRIMARY KEY, response jsonb, locked_at timestamptz, created timestamptz NOT NULL DEFAULT now());
    CREATE TABLE transfers (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, kind text NOT NULL, created timestamptz NOT NULL DEFAULT now(), metadata jsonb NOT NULL DEFAULT '{}');
    CREATE TABLE entries (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, transfer_id bigint NOT NULL REFERENCES transfers, account_id bigint NOT NULL REFERENCES accounts, amount bigint NOT NULL, created timestamptz NOT NULL DEFAULT now());
    CREATE INDEX ON entries (account_id, id);
    CREATE INDEX ON entries (transfer_id);
    CREATE TABLE charges (id text PRIMARY KEY, account_id bigint, amount bigint, status text NOT NULL DEFAULT 'pending', captured_at timestamptz);
    CREATE INDEX ON charges (account_id) WHERE status = 'pending';
    CREATE TABLE daily_balances (account_id bigint, day date, balance bigint NOT NULL, PRIMARY KEY (account_id, day));
  statistics:
    accounts: {rows: 200k, columns: {owner: {distinct: 150000}, currency: {distinct: 10}}}
    idempotency_keys: {rows: 500k, columns: {key: {width: 37}, response: {width: 200}}}
    transfers: {rows: 2000k, columns: {kind: {distinct: 5, width: 8}}}
    entries: {rows: 5000k, columns: {transfer_id: {distinct: 2000000, correlation: 1}, account_id: {distinct: 200000}}}
    charges: {rows: 800k, columns: {id: {width: 28}, account_id: {distinct: 150000}, status: {distinct: 4, width: 9, most_common: {succeeded: 0.9, failed: 0.08, pending: 0.01}}}}
    daily_balances: {rows: 1000k, columns: {account_id: {distinct: 200000}, day: {distinct: 5}}}
  transactions:
    transfer: |
      \set a random(1, 100000)
      \set b random(100001, 200000)
      BEGIN ISOLATION LEVEL READ COMMITTED;
      INSERT INTO idempotency_keys (key, locked_at) VALUES (gen_random_uuid()::text, now()) ON CONFLICT (key) DO NOTHING RETURNING key;
      SELECT id, balance FROM accounts WHERE id IN (:a, :b) ORDER BY id FOR UPDATE;
      WITH t AS (INSERT INTO transfers (kind) VALUES ('payment') RETURNING id)
      INSERT INTO entries (transfer_id, account_id, amount) SELECT t.id, v.account, v.amount FROM t CROSS JOIN (VALUES (:a, -500), (:b, 500)) AS v(account, amount) RETURNING id;
      UPDATE accounts SET balance = accounts.balance + v.amount, version = version + 1 FROM (VALUES (:a, -500), (:b, 500)) AS v(id, amount) WHERE accounts.id = v.id;
      COMMIT;
    capture: |
      \set a random(1, 150000)
      UPDATE charges SET status = 'succeeded', captured_at = now() WHERE account_id = :a AND status = 'pending' RETURNING id, amount;
    statement: |
      \set a random(1, 200000)
      SELECT e.id, e.amount, sum(e.amount) OVER (ORDER BY e.id ROWS UNBOUNDED PRECEDING) FROM entries e WHERE e.account_id = :a ORDER BY e.id DESC LIMIT 25;
      SELECT a.id, a.balance - coalesce(s.total, 0) AS off FROM accounts a LEFT JOIN (SELECT account_id, sum(amount) AS total FROM entries WHERE account_id BETWEEN :a AND :a + 5 GROUP BY account_id) s ON s.account_id = a.id WHERE a.id BETWEEN :a AND :a + 5;
      SELECT t.id, t.metadata -> 'order', array_agg(e.amount ORDER BY e.id) FROM transfers t JOIN entries e ON e.transfer_id = t.id WHERE t.id BETWEEN :a * 10 AND :a * 10 + 3 GROUP BY t.id ORDER BY 1;
    close-day: |
      \set a random(1, 199900)
      MERGE INTO daily_balances d USING (SELECT id, balance FROM accounts WHERE id BETWEEN :a AND :a + 50) a ON d.account_id = a.id AND d.day = current_date
        WHEN MATCHED THEN UPDATE SET balance = a.balance WHEN NOT MATCHED THEN INSERT (account_id, day, balance) VALUES (a.id, current_date, a.balance);
      DELETE FROM idempotency_keys WHERE ctid = ANY (ARRAY(SELECT ctid FROM idempotency_keys WHERE created < now() - interval '24 hours' LIMIT 20));
  clients:
    only-transfer: {zone: a, count: 1, think: 400ms, run: transfer, connect: main}
    only-capture: {zone: a, count: 1, think: 400ms, run: capture, connect: main}
    only-statement: {zone: a, count: 1, think: 400ms, run: statement, connect: main}
    only-close-day: {zone: a, count: 1, think: 400ms, run: close-day, connect: main}
    api: {zone: a, count: 8, rate: 20/s, run: {transfer: 10, capture: 4, statement: 4, close-day: 1}, connect: main}
