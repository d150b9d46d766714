name: invoices
title: Invoices, their lines and payments as journal entries (after the accounting of Odoo)
duration: 1s
network: {zones: {a: us-east-1}}
hardware:
  db: {cores: 4, memory: 8GB, disk: {kind: nvme}}
servers:
  main: {zone: a, hardware: db, postgresql: {version: 15, shared_buffers: 2GB}}

workload:
  schema: |
    CREATE TABLE res_partner (id serial PRIMARY KEY, name varchar NOT NULL, parent_id int, country_id int, active boolean DEFAULT true);
    CREATE INDEX ON res_partner (parent_id);
    CREATE TABLE account_account (id serial PRIMARY KEY, code varchar(64) NOT NULL, name varchar, account_type varchar);
    CREATE TABLE ir_sequence (id serial PRIMARY KEY, code varchar NOT NULL, number_next int NOT NULL);
    CREATE TABLE account_move (id serial PRIMARY KEY, name varchar, date date NOT NULL DEFAULT current_date, state varchar NOT NULL DEFAULT 'draft', move_type varchar NOT NULL, partner_id int, amount_total numeric, amount_residual numeric, payment_state varchar);
    CREATE INDEX ON account_move (partner_id, date);
    CREATE INDEX ON account_move (state) WHERE state = 'draft';
    CREATE TABLE account_move_line (id serial PRIMARY KEY, move_id int NOT NULL REFERENCES account_move ON DELETE CASCADE, account_id int NOT NULL, partner_id int, debit numeric, credit numeric, balance numeric, date date, reconciled boolean DEFAULT false);
    CREATE INDEX ON account_move_line (move_id);
    CREATE INDEX ON account_move_line (account_id, date, id);
    CREATE INDEX ON account_move_line (partner_id) WHERE NOT reconciled;
    CREATE TABLE account_tax_rel (line_id int, tax_id int, PRIMARY KEY (line_id, tax_id));
  statistics:
    res_partner: {rows: 50k, columns: {parent_id: {distinct: 8000, null_fraction: 0.6}, country_id: {distinct: 100}}}
    account_account: {rows: 500, columns: {account_type: {distinct: 15}}}
    ir_sequence: {rows: 100}
    account_move: {rows: 500k, columns: {partner_id: {distinct: 40000}, state: {distinct: 3}, move_type: {distinct: 6}, date: {distinct: 1500, correlation: 0.95}}}
    account_move_line: {rows: 2500k, columns: {move_id: {distinct: 500000, correlation: 1}, account_id: {distinct: 500}, partner_id: {distinct: 40000}, date: {distinct: 1500}}}
    account_tax_rel: {rows: 1000k, columns: {line_id: {distinct: 1000000}, tax_id: {distinct: 20}}}
  transactions:
    post: |
      \set p random(1, 40000)
      BEGIN;
      SELECT number_next FROM ir_sequence WHERE id = 7 FOR UPDATE NOWAIT;
      UPDATE ir_sequence SET number_next = number_next + 1 WHERE id = 7;
      WITH m AS (INSERT INTO account_move (move_type, partner_id, amount_total) VALUES ('out_invoice', :p, 121) RETURNING id, partner_id)
      INSERT INTO account_move_line (move_id, account_id, partner_id, debit, credit)
        SELECT m.id, v.account, m.partner_id, v.debit, v.credit FROM m CROSS JOIN (VALUES (121, 121.0, 0.0), (400, 0.0, 100.0), (251, 0.0, 21.0)) AS v(account, debit, credit);
      COMMIT;
    pay: |
      \set m random(1, 500000)
      BEGIN;
      UPDATE account_move_line l SET reconciled = true FROM account_move m WHERE m.id = l.move_id AND m.id = :m AND l.account_id < 130;
      UPDATE account_move SET payment_state = 'paid', amount_residual = s.rest FROM (SELECT move_id, sum(balance) AS rest FROM account_move_line WHERE move_id = :m GROUP BY move_id) s WHERE account_move.id = s.move_id;
      COMMIT;
    ledger: |
      \set a random(1, 500)
      \set p random(1, 40000)
      SELECT l.id, l.date, sum(l.balance) OVER (PARTITION BY l.account_id ORDER BY l.date, l.id) FROM account_move_line l WHERE l.account_id = :a ORDER BY l.date, l.id LIMIT 80;
      SELECT p.name, coalesce(sum(l.balance), 0) FROM res_partner p LEFT JOIN account_move_line l ON l.partner_id = p.id AND NOT l.reconciled WHERE p.id = :p OR p.parent_id = :p GROUP BY p.id, p.name;
      WITH RECURSIVE up AS (SELECT id, parent_id FROM res_partner WHERE id = :p UNION ALL SELECT r.id, r.parent_id FROM res_partner r JOIN up ON r.id = up.parent_id) SELECT id FROM up WHERE parent_id IS NULL;
    tidy: |
      DELETE FROM account_move_line l USING account_move m WHERE m.id = l.move_id AND m.state = 'draft' AND m.id = 12345;
      DELETE FROM account_tax_rel WHERE line_id IN (SELECT id FROM account_move_line WHERE move_id = 12345);
  clients:
    only-post: {zone: a, count: 1, think: 400ms, run: post, connect: main}
    only-pay: {zone: a, count: 1, think: 400ms, run: pay, connect: main}
    only-ledger: {zone: a, count: 1, think: 400ms, run: ledger, connect: main}
    only-tidy: {zone: a, count: 1, think: 400ms, run: tidy, connect: main}
    users: {zone: a, count: 4, rate: 12/s, run: {post: 3, pay: 3, ledger: 3, tidy: 1}, connect: main}
