duration: 10min
warmup: 10s
network: {zones: {a: us-east-1, b: us-east-1}}
hardware: {db: {instance: r6g.xlarge}}
postgresql: {max_connections: 200, shared_buffers: 8GB}
servers:
  pg1: {zone: a, hardware: db}
  pg2: {zone: b, hardware: db, standby_of: pg1}
workload:
  pgbench: {scale: 100}
  transactions: {pay: {builtin: tpcb-like}}
  clients:
    app: {zone: a, count: 100, rate: 1000/s, run: pay, connect: pg1}
slo: [latency.p99 < 50ms]
