# Written by `pgherd import`. Review the guessed values, which `assumptions` lists.
name: omitted
duration: 60s
warmup: 0s

network:
  # guessed: for prices only; no source names a region
  zones:
    a: us-east-1
    b: us-east-1
    c: us-east-1

hardware:
  # the disk is a guess; correct it, since it affects latency
  db:
    cores: 2
    memory: 8GB
    disk: nvme

postgresql:
  version: 18
  max_connections: 50

servers:
  pg1: {zone: a, hardware: db}

start:
  steady: true # start as if the server had run this load through several checkpoints

workload:
  clients:
    app:
      count: 16 # guessed
      rate: 10/s # the mean over 60 min
      protocol: extended # guessed: simple, extended or prepared
      connect: pg1
      run: {select_orders: 100} # percent of all transactions
  schema: {file: omitted.schema.sql}
  # the grouping of statements into transactions, and their order, are guessed from call counts
  transactions:
    select_orders: |
      -- name: select_orders
      SELECT total FROM orders WHERE id = $1;
  statistics:
    orders: {rows: 100000} # guessed

# the real server's figures, to which workload.statements and workload.costs are fitted
measured:
  period_seconds: 3600
  checkpoint_timeout: 300s
  cores: 2
  totals: {calls: 11/s, control_calls: 0, execution_time: 333.3us, rows: 11}
  statements: {select_orders: {calls: 10/s, rows: 1, execution_time: 25us}}

imported: {postgresql: [postgresql.conf]}

# Values that you did not give. Correct one where it is set, or delete its line to confirm it.
assumptions:
  - {code: grouping, key: workload.transactions, checksum: xc3ea1f52}
  - {code: rows, key: workload.statistics.orders.rows, value: 100000}
  - {code: mean-load, key: workload.clients.app.rate, value: 10/s}
  - {code: client-count, key: workload.clients.app.count, value: 16}
  - {code: protocol, key: workload.clients.app.protocol, value: extended}
  - {code: version, key: postgresql.version, value: 18}
  - {code: region, key: network.zones, value: {a: us-east-1, b: us-east-1, c: us-east-1}}
  - {code: hardware, key: hardware.db.disk, value: nvme}
unread:
  log_statement:
    what: the setting log_statement is not simulated
    fix: describe its effect in the scenario and delete its entry in `unread`
    affects:
      - work
  statement:
    what: a statement cannot be simulated, and is left out
    fix: describe its effect in the scenario and delete its entry in `unread`
    affects:
      - work
    share: 0.25
    workload: true

# To see what a synchronous standby would cost, uncomment these lines.
# variants:
#   synchronous:
#     set:
#       servers.pg2: {standby_of: pg1, zone: b, hardware: db}
#       postgresql.synchronous_standby_names: pg2
