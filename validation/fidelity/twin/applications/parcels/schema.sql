CREATE TABLE merchants (id int PRIMARY KEY, name text NOT NULL, tier int NOT NULL);
CREATE TABLE accounts (merchant_id int PRIMARY KEY, balance numeric(14, 2) NOT NULL)
  WITH (fillfactor = 50);
CREATE TABLE depots (id int PRIMARY KEY, city text NOT NULL, zone int NOT NULL);
CREATE TABLE carriers (id int PRIMARY KEY, name text NOT NULL);
CREATE TABLE tariffs (
  zone int, carrier_id int, max_grams int, price numeric(8, 2) NOT NULL,
  PRIMARY KEY (zone, carrier_id, max_grams)
);
CREATE TABLE products (
  id int PRIMARY KEY, merchant_id int NOT NULL, name text NOT NULL, grams int NOT NULL,
  price numeric(8, 2) NOT NULL, terms tsvector NOT NULL
);
CREATE TABLE stock (product_id int NOT NULL, depot_id int NOT NULL, quantity int NOT NULL)
  WITH (fillfactor = 80);
CREATE TABLE recipients (id int NOT NULL, name text NOT NULL, address text NOT NULL, zone int);
CREATE TABLE shipments (
  id bigserial, merchant_id int NOT NULL, recipient_id int NOT NULL, carrier_id int NOT NULL,
  status text NOT NULL, fee numeric(8, 2) NOT NULL, reference text NOT NULL,
  created_at timestamptz NOT NULL, scanned_at timestamptz
);
CREATE TABLE shipment_lines (
  shipment_id bigint NOT NULL, line int NOT NULL, product_id int NOT NULL, quantity int NOT NULL
);
CREATE TABLE scans (
  id bigserial, shipment_id bigint NOT NULL, depot_id int NOT NULL, scanned_at timestamptz NOT NULL
);
CREATE TABLE returns (
  id int PRIMARY KEY, shipment_id bigint NOT NULL, reason text NOT NULL, refund numeric(8, 2)
);
CREATE TABLE ledger (
  id bigserial, merchant_id int NOT NULL, shipment_id bigint NOT NULL,
  amount numeric(10, 2) NOT NULL, booked_at timestamptz NOT NULL
);
CREATE TABLE charges (id bigserial, shipment_id bigint NOT NULL, billed_at timestamptz);

-- Draws from 1..n with a probability of about 1/k for k.
CREATE FUNCTION pg_temp.zipf(n float8) RETURNS int
  LANGUAGE sql AS 'SELECT floor(power(n + 1, random()))::int';
SELECT setseed(0.2);

INSERT INTO merchants SELECT g, 'Merchant ' || g, 1 + g % 3 FROM generate_series(1, 500) g;
INSERT INTO accounts SELECT g, 0 FROM generate_series(1, 500) g;
INSERT INTO depots SELECT g, 'City ' || g, 1 + g % 20 FROM generate_series(1, 60) g;
INSERT INTO carriers SELECT g, 'Carrier ' || g FROM generate_series(1, 8) g;
INSERT INTO tariffs
SELECT z, c, w * 500, 3 + w * 0.4 + (z * c) % 7
FROM generate_series(1, 20) z, generate_series(1, 8) c, generate_series(1, 20) w;
INSERT INTO products
SELECT g, pg_temp.zipf(500), name, 50 + g * 37 % 4000, 2 + g % 90, to_tsvector('simple', name)
FROM (
  SELECT g, 'brand' || pg_temp.zipf(300) || ' kind' || 1 + g % 400 || ' model' || g AS name
  FROM generate_series(1, 40000) g
) named;
INSERT INTO stock
SELECT p, d, 100000 FROM generate_series(1, 40000) p, generate_series(1, 3) d ORDER BY p, d;
INSERT INTO recipients
SELECT g, 'Recipient ' || g, g || ' ' || md5(g::text) || ' Street', 1 + g % 20
FROM generate_series(1, 100000) g;
INSERT INTO shipments (merchant_id, recipient_id, carrier_id, status, fee, reference, created_at)
SELECT pg_temp.zipf(500), 1 + floor(100000 * power(random(), 2)), pg_temp.zipf(8),
  CASE WHEN g > 290000 THEN 'in transit' ELSE 'delivered' END, 4 + g % 12, md5(g::text),
  now() - (300000 - g) * interval '1 min'
FROM generate_series(1, 300000) g;
INSERT INTO shipment_lines
SELECT s, line, pg_temp.zipf(40000), 1 + s % 2
FROM generate_series(1, 300000) s, generate_series(1, 1 + s % 3) line;
INSERT INTO scans (shipment_id, depot_id, scanned_at)
SELECT greatest(1, 150000 + g / 3 - floor(random() * 2000)), pg_temp.zipf(60),
  now() - (450000 - g) * interval '20 s'
FROM generate_series(1, 450000) g;
INSERT INTO returns
SELECT g, g * 10, (ARRAY['damaged', 'wrong size', 'late'])[1 + g % 3], g % 90
FROM generate_series(1, 30000) g;
INSERT INTO ledger (merchant_id, shipment_id, amount, booked_at)
SELECT merchant_id, id, fee, created_at FROM shipments WHERE id BETWEEN 100001 AND 298000;
INSERT INTO charges (shipment_id, billed_at)
SELECT g, CASE WHEN g <= 298000 THEN now() END FROM generate_series(240001, 300000) g;

ALTER TABLE stock ADD PRIMARY KEY (product_id, depot_id);
ALTER TABLE recipients ADD PRIMARY KEY (id);
ALTER TABLE shipments ADD PRIMARY KEY (id), ADD FOREIGN KEY (merchant_id) REFERENCES merchants;
ALTER TABLE shipment_lines ADD PRIMARY KEY (shipment_id, line),
  ADD FOREIGN KEY (shipment_id) REFERENCES shipments;
ALTER TABLE scans ADD PRIMARY KEY (id);
ALTER TABLE ledger ADD PRIMARY KEY (id);
ALTER TABLE charges ADD PRIMARY KEY (id);
CREATE INDEX ON products USING gin (terms);
CREATE INDEX ON shipments (merchant_id, created_at);
CREATE INDEX ON shipments (recipient_id);
CREATE INDEX ON scans (shipment_id);
CREATE INDEX ON ledger (merchant_id, booked_at);
CREATE INDEX ON charges (id) WHERE billed_at IS NULL;
