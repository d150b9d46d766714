# A double-entry ledger, after pgledger.
duration: 40s
servers: { pg1: {} }
workload:
  schema: |
    CREATE TABLE accounts (id bigserial PRIMARY KEY, name text, balance numeric(14,2) NOT NULL,
      version bigint NOT NULL);
    CREATE TABLE transfers (id bigserial PRIMARY KEY, source bigint NOT NULL REFERENCES accounts,
      target bigint NOT NULL REFERENCES accounts, amount numeric(14,2) NOT NULL,
      created_at timestamptz NOT NULL DEFAULT now());
    CREATE TABLE entries (id bigserial PRIMARY KEY, account_id bigint NOT NULL REFERENCES accounts,
      transfer_id bigint NOT NULL REFERENCES transfers, amount numeric(14,2) NOT NULL);
    CREATE INDEX ON entries (account_id);
    CREATE INDEX ON entries (transfer_id);
  statistics:
    accounts: { rows: 2000 }
    transfers: { rows: 20k }
    entries: { rows: 40k, columns: { transfer_id: { correlation: 1 } } }
  transactions:
    transfer: |
      \set a random(1, 1000)
      \set b random(1001, 2000)
      BEGIN;
      UPDATE accounts SET balance = balance - 12.50, version = version + 1 WHERE id = :a;
      UPDATE accounts SET balance = balance + 12.50, version = version + 1 WHERE id = :b;
      INSERT INTO transfers (source, target, amount) VALUES (:a, :b, 12.50) RETURNING id AS t \gset
      INSERT INTO entries (account_id, transfer_id, amount) VALUES (:a, :t, -12.50), (:b, :t, 12.50);
      COMMIT;
    balance: |
      \set a random(1, 2000)
      SELECT balance, version FROM accounts WHERE id = :a;
    statement: |
      \set a random(1, 2000)
      SELECT e.amount, t.created_at FROM entries e JOIN transfers t ON t.id = e.transfer_id
        WHERE e.account_id = :a ORDER BY e.id;
  clients:
    app:
      count: 2
      rate: 50/s
      protocol: prepared
      run: { transfer: 5, balance: 3, statement: 2 }
