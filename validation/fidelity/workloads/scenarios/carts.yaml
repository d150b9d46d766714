# Shopping carts that are deleted with their lines, after Saleor's checkouts.
duration: 40s
servers: { pg1: {} }
workload:
  schema: |
    CREATE TABLE products (id serial PRIMARY KEY, name text, price numeric(10,2), details text);
    CREATE TABLE carts (id bigserial PRIMARY KEY, email text, created_at timestamptz DEFAULT now());
    CREATE TABLE lines (id bigserial PRIMARY KEY, quantity int,
      cart_id bigint NOT NULL REFERENCES carts ON DELETE CASCADE,
      product_id int NOT NULL REFERENCES products);
    CREATE INDEX ON lines (cart_id);
  statistics:
    products: { rows: 5000, columns: { details: { width: 400 } } }
    carts: { rows: 15k }
    lines: { rows: 45k, columns: { cart_id: { correlation: 1 } } }
  transactions:
    fill: |
      \set p random(1, 5000)
      \set q random(1, 5000)
      BEGIN;
      INSERT INTO carts (email) VALUES (repeat('e', 31)) RETURNING id AS cart \gset
      INSERT INTO lines (cart_id, product_id, quantity) VALUES (:cart, :p, 1), (:cart, :q, 2);
      COMMIT;
    show: |
      \set c random(1, 15000)
      SELECT p.name, p.price, l.quantity FROM lines l JOIN products p ON p.id = l.product_id
        WHERE l.cart_id = :c;
    abandon: |
      \set c random(1, 15000)
      DELETE FROM carts WHERE id = :c;
  clients:
    app:
      count: 2
      rate: 50/s
      protocol: extended
      run: { fill: 3, show: 5, abandon: 2 }
