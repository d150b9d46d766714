duration: 3s
network: {zones: {a: us-east-1, b: us-east-1}}
hardware:
  db: {cores: 2, memory: 8GB, profile: {processor: {private_refill: 1, last_level_work: 2.8ms}}}
postgresql: {log_statement: all}
accept_gaps: [postgresql.log_statement]
servers:
  pg1: {zone: a, hardware: db}
  pg2: {zone: b, hardware: db, standby_of: pg1}
workload:
  clients:
    app: {zone: a, count: 2, rate: 50/s, run: simple-update}
variants:
  sync: {set: {postgresql.synchronous_standby_names: pg2}}
slo: [latency.p50 < 50ms]
figures:
  - {label: median write latency, metric: latency.write.p50}
conclusion:
  says: The standby raises the median to {variants.sync.latency.write.p50}.
  expect: [variants.sync.latency.write.p50 > base.latency.write.p50]
