duration: 10s
hardware:
  db: {cores: 1}
servers:
  pg1: {}
workload:
  pgbench: {scale: 1}
  transactions:
    read: |
      -- name: lookup
      SELECT abalance FROM pgbench_accounts WHERE aid = 1;
  statements:
    lookup: {startup_time: 10ms}
  clients:
    app: {count: 8, rate: 20/s, run: read}
slo: [latency.p99 < 30ms]
measured:
  cores: 1
  cpu_utilization: 20%
  period_seconds: 60
  totals: {execution_time: 200ms, buffers: 1000}
  statements: {lookup: {calls: 20/s}}
