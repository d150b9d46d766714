name: shop
seed: 7
duration: 10s
warmup: 1s
network:
  zones: {a: us-east-1, b: us-east-1}
hardware:
  db: {instance: m7g.xlarge, disk: {kind: gp3, size: 100GB}}
servers:
  pg1: {zone: a, hardware: db}
  pg2: {zone: b, hardware: db, standby_of: pg1}
workload:
  pgbench: {scale: 1}
  transactions:
    write: {builtin: simple-update}
    read: {builtin: select-only}
  clients:
    app: {zone: a, count: 10, rate: 100/s, run: {write: 1, read: 3}, connect: pg1}
slo: [latency.p99 < 20ms]
size: {instances: [m7g.large, m7g.xlarge], disks: [gp3]}
claims:
  - {id: fast, says: A read takes under 5 ms, source: common advice, expect: [latency.read.p50 < 5ms]}
