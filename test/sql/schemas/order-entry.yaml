name: order-entry
title: Order entry with warehouses, districts and stock (after TPC-C, revision 5.11)
duration: 1s
network: {zones: {a: us-east-1}}
hardware:
  db: {cores: 4, memory: 8GB, disk: {kind: nvme}}
servers:
  main: {zone: a, hardware: db, postgresql: {version: 15, shared_buffers: 2GB}}

workload:
  schema: |
    CREATE TABLE warehouse (
      w_id int PRIMARY KEY, w_name varchar(10) NOT NULL, w_tax numeric(4,4) NOT NULL,
      w_ytd numeric(12,2) NOT NULL DEFAULT 0
    );
    CREATE TABLE district (
      d_w_id int REFERENCES warehouse, d_id int, d_tax numeric(4,4) NOT NULL,
      d_ytd numeric(12,2) NOT NULL DEFAULT 0, d_next_o_id int NOT NULL,
      PRIMARY KEY (d_w_id, d_id)
    );
    CREATE TABLE customer (
      c_w_id int, c_d_id int, c_id int, c_last varchar(16) NOT NULL, c_credit char(2),
      c_balance numeric(12,2) NOT NULL DEFAULT -10, c_ytd_payment numeric(12,2) DEFAULT 10,
      c_payment_cnt int DEFAULT 1, c_data text,
      PRIMARY KEY (c_w_id, c_d_id, c_id)
    );
    CREATE INDEX customer_by_name ON customer (c_w_id, c_d_id, c_last);
    CREATE TABLE item (i_id int PRIMARY KEY, i_name varchar(24), i_price numeric(5,2), i_data text);
    CREATE TABLE stock (
      s_w_id int, s_i_id int, s_quantity int NOT NULL, s_ytd int DEFAULT 0,
      s_order_cnt int DEFAULT 0, s_data text, PRIMARY KEY (s_w_id, s_i_id)
    );
    CREATE TABLE orders (
      o_w_id int, o_d_id int, o_id int, o_c_id int NOT NULL, o_carrier_id int,
      o_ol_cnt int NOT NULL, o_entry_d timestamptz NOT NULL DEFAULT now(),
      PRIMARY KEY (o_w_id, o_d_id, o_id)
    );
    CREATE INDEX orders_by_customer ON orders (o_w_id, o_d_id, o_c_id, o_id);
    CREATE TABLE new_order (no_w_id int, no_d_id int, no_o_id int,
      PRIMARY KEY (no_w_id, no_d_id, no_o_id));
    CREATE TABLE order_line (
      ol_w_id int, ol_d_id int, ol_o_id int, ol_number int, ol_i_id int NOT NULL,
      ol_delivery_d timestamptz, ol_quantity int NOT NULL, ol_amount numeric(6,2) NOT NULL,
      PRIMARY KEY (ol_w_id, ol_d_id, ol_o_id, ol_number)
    );
    CREATE TABLE history (
      h_id bigint GENERATED ALWAYS AS IDENTITY, h_c_id int, h_w_id int, h_amount numeric(6,2),
      h_date timestamptz DEFAULT now()
    );
  statistics:
    warehouse: {rows: 10}
    district: {rows: 100, columns: {d_w_id: {distinct: 10}, d_id: {distinct: 10}}}
    customer: {rows: 300k, columns: {c_w_id: {distinct: 10}, c_d_id: {distinct: 10}, c_id: {distinct: 3000}, c_last: {distinct: 1000}}}
    item: {rows: 100k}
    stock: {rows: 1000k, columns: {s_w_id: {distinct: 10}, s_i_id: {distinct: 100000}, s_quantity: {distinct: 91}}}
    orders: {rows: 300k, columns: {o_w_id: {distinct: 10}, o_d_id: {distinct: 10}, o_id: {distinct: 3000}, o_c_id: {distinct: 3000}}}
    new_order: {rows: 90k, columns: {no_w_id: {distinct: 10}, no_d_id: {distinct: 10}, no_o_id: {distinct: 900}}}
    order_line: {rows: 3000k, columns: {ol_w_id: {distinct: 10}, ol_d_id: {distinct: 10}, ol_o_id: {distinct: 3000}, ol_number: {distinct: 10}, ol_i_id: {distinct: 100000}}}
    history: {rows: 300k}
  transactions:
    new-order: |
      \set w random(1, 10)
      \set d random(1, 10)
      \set c random(1, 3000)
      \set o random(3001, 900000000)
      \set i random(1, 100000)
      \set j random(1, 100000)
      BEGIN;
      SELECT c_last, c_credit, w_tax FROM customer JOIN warehouse ON w_id = c_w_id
        WHERE c_w_id = :w AND c_d_id = :d AND c_id = :c;
      UPDATE district SET d_next_o_id = d_next_o_id + 1 WHERE d_w_id = :w AND d_id = :d
        RETURNING d_next_o_id - 1, d_tax;
      INSERT INTO orders (o_w_id, o_d_id, o_id, o_c_id, o_ol_cnt) VALUES (:w, :d, :o, :c, 2);
      INSERT INTO new_order VALUES (:w, :d, :o);
      UPDATE stock SET s_quantity = s_quantity - 5, s_ytd = s_ytd + 5, s_order_cnt = s_order_cnt + 1
        WHERE s_w_id = :w AND s_i_id IN (:i, :j);
      INSERT INTO order_line (ol_w_id, ol_d_id, ol_o_id, ol_number, ol_i_id, ol_quantity, ol_amount)
        SELECT :w, :d, :o, row_number() OVER (ORDER BY i_id), i_id, 5, 5 * i_price
        FROM item WHERE i_id IN (:i, :j);
      COMMIT;
    payment: |
      \set w random(1, 10)
      \set d random(1, 10)
      \set c random(1, 3000)
      BEGIN;
      UPDATE warehouse SET w_ytd = w_ytd + 17.5 WHERE w_id = :w;
      UPDATE district SET d_ytd = d_ytd + 17.5 WHERE d_w_id = :w AND d_id = :d;
      SELECT c_id FROM customer WHERE c_w_id = :w AND c_d_id = :d AND c_last = 'BARPRICALLY' ORDER BY c_id;
      UPDATE customer SET c_balance = c_balance - 17.5, c_payment_cnt = c_payment_cnt + 1
        WHERE c_w_id = :w AND c_d_id = :d AND c_id = :c;
      INSERT INTO history (h_c_id, h_w_id, h_amount) VALUES (:c, :w, 17.5);
      COMMIT;
    delivery: |
      \set w random(1, 10)
      \set d random(1, 10)
      WITH oldest AS (
        DELETE FROM new_order WHERE (no_w_id, no_d_id, no_o_id) IN (
          SELECT no_w_id, no_d_id, no_o_id FROM new_order WHERE no_w_id = :w AND no_d_id = :d
          ORDER BY no_o_id LIMIT 1 FOR UPDATE)
        RETURNING no_w_id, no_d_id, no_o_id
      )
      UPDATE order_line SET ol_delivery_d = now() FROM oldest
        WHERE ol_w_id = no_w_id AND ol_d_id = no_d_id AND ol_o_id = no_o_id;
    stock-level: |
      \set w random(1, 10)
      \set d random(1, 10)
      \set o random(1, 2980)
      SELECT count(DISTINCT s_i_id) FROM order_line JOIN stock ON s_w_id = ol_w_id AND s_i_id = ol_i_id
        WHERE ol_w_id = :w AND ol_d_id = :d AND ol_o_id BETWEEN :o AND :o + 19 AND s_quantity < 15;
  clients:
    only-new-order: {zone: a, count: 1, think: 400ms, run: new-order, connect: main}
    only-payment: {zone: a, count: 1, think: 400ms, run: payment, connect: main}
    only-delivery: {zone: a, count: 1, think: 400ms, run: delivery, connect: main}
    only-stock-level: {zone: a, count: 1, think: 400ms, run: stock-level, connect: main}
    terminals: {zone: a, count: 8, rate: 20/s, run: {new-order: 45, payment: 43, delivery: 4, stock-level: 8}, connect: main}
