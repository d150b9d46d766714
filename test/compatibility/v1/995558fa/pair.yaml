network:
  zones: {a: us-east-1, b: us-east-1}
servers:
  pg1: {zone: a}
  pg2: {zone: b, standby_of: pg1}
postgresql: {synchronous_standby_names: pg2}
workload:
  pgbench: {scale: 1}
  clients:
    app: {count: 2, rate: 5/s, run: simple-update, zone: a}
