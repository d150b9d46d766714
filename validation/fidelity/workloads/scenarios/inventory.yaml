# Stock in several warehouses, and its movements, after Spree.
duration: 40s
servers: { pg1: {} }
workload:
  schema: |
    CREATE TABLE variants (id serial PRIMARY KEY, sku text UNIQUE, price numeric(10,2));
    CREATE TABLE stock (id serial PRIMARY KEY, variant_id int NOT NULL REFERENCES variants,
      warehouse int NOT NULL, on_hand int NOT NULL, updated_at timestamptz,
      UNIQUE (variant_id, warehouse));
    CREATE TABLE movements (id bigserial PRIMARY KEY, stock_id int NOT NULL REFERENCES stock,
      quantity int, created_at timestamptz NOT NULL DEFAULT now());
    CREATE INDEX ON movements (stock_id);
  statistics:
    variants: { rows: 4000, columns: { sku: { width: 13 } } }
    stock: { rows: 16k }
    movements: { rows: 48k }
  transactions:
    available: |
      \set v random(1, 4000)
      SELECT v.sku, v.price, sum(s.on_hand) FROM variants v JOIN stock s ON s.variant_id = v.id
        WHERE v.id = :v GROUP BY v.id;
    reserve: |
      \set s random(1, 16000)
      BEGIN;
      SELECT * FROM stock WHERE id = :s FOR UPDATE;
      UPDATE stock SET on_hand = on_hand - 1, updated_at = now() WHERE id = :s;
      INSERT INTO movements (stock_id, quantity) VALUES (:s, -1);
      COMMIT;
    audit: |
      \set v random(1, 4000)
      SELECT s.warehouse, m.quantity, m.created_at FROM stock s
        JOIN movements m ON m.stock_id = s.id WHERE s.variant_id = :v;
  clients:
    app:
      count: 2
      rate: 50/s
      protocol: prepared
      run: { available: 5, reserve: 4, audit: 1 }
