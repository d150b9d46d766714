name: stored-tables
duration: 2s
warmup: 0s
hardware: {db: {instance: r6g.xlarge, disk: {kind: gp3, size: 500GB}}}
servers: {pg1: {hardware: db}, pg2: {hardware: db, standby_of: pg1}}
workload:
  schema: |
    CREATE TABLE customers (id bigint PRIMARY KEY, balance numeric NOT NULL);
    CREATE TABLE orders (
      id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
      customer bigint NOT NULL REFERENCES customers,
      total numeric NOT NULL
    );
    CREATE INDEX ON orders (customer);
  statistics:
    customers: {rows: 10k}
    orders: {rows: 500k, columns: {customer: {distinct: 10k}}}
  transactions:
    order: |
      \set customer random(1, 10000)
      INSERT INTO orders (customer, total) VALUES (:customer, 42);
    history: |
      \set customer random_exponential(1, 10000, 20)
      SELECT * FROM orders WHERE customer = :customer;
  clients:
    shop: {count: 5, rate: 100/s, run: {history: 70, order: 30}, connect: pg1}
sweep: {postgresql.synchronous_standby_names: ['', pg2]}
expect: [commits.acknowledged > 20, errors == 0]
