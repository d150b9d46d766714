duration: 40s
servers:
  pg1: {}
  pg2: {standby_of: pg1}
  pg3: {standby_of: pg1}
workload:
  pgbench: {scale: 1}
  clients:
    app: {count: 2, rate: 5/s, run: simple-update}
faults: [{at: 3s, crash: pg2}]
invariants: [{boundedLag: 1s}]
