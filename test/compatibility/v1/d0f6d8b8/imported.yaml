# Written by `pgherd import`. Review the values marked "guessed".
# The imported statements cover 99.8% of the execution time and 99.9% of the calls.
name: imported
duration: 10s # as long as the measured period
warmup: 0s

network:
  zones: {a: us-east-1, b: us-east-1, c: us-east-1} # guessed

hardware:
  db: {cores: 4, memory: 8GB, disk: nvme} # guessed; latency depends on it

postgresql:
  version: 15

servers:
  pg1: {zone: a, hardware: db}

# the server logged few full-page images; a checkpoint would add more
start:
  full_page_images: logged

workload:
  schema: {file: imported.schema.sql}
  statistics:
    customers:
      rows: 4000
      columns: {id: {correlation: 1}, name: {width: 13}, balance: {distinct: 1, width: 3}}
    orders:
      rows: 40200
      columns:
        id: {correlation: 1}
        customer: {distinct: 2000, correlation: 0.1}
        total: {distinct: 90, width: 4}
  # guessed from call counts: which statements share a transaction, and their order
  transactions:
    # on the server: 12.1 buffers
    select_orders: |
      SELECT * FROM orders WHERE customer = $1;
    # on the server: 19.7 buffers, 421 bytes of WAL before the commit
    update_customers: |
      \set customers_key random(1, 4000)
      BEGIN;
      UPDATE customers SET balance = balance + $1 WHERE id = :customers_key;
      INSERT INTO orders (customer, total) VALUES (:customers_key, $1);
      COMMIT;
  clients:
    app:
      count: 16 # guessed
      rate: 60/s # the mean over 10 s
      protocol: extended # guessed: simple, extended or prepared
      connect: pg1
      run: {select_orders: 66.67, update_customers: 33.33} # percent of all transactions

# To see what a synchronous standby would cost, uncomment these lines.
# variants:
#   synchronous:
#     set:
#       servers.pg2: {standby_of: pg1, zone: b, hardware: db}
#       postgresql.synchronous_standby_names: pg2
