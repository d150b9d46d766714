name: busy
duration: 10min
warmup: 1s
hardware:
  db: {cores: 1, memory: 4GB, profile: {costs: {message: 1ms}}}
servers: {pg1: {hardware: db}}
workload:
  pgbench: {scale: 50}
  transactions: {read: {builtin: select-only}}
  clients: {app: {count: 10, rate: 200/s, run: read}}
slo: [latency.p99 < 20ms]
size: {instances: [m7g.large], disks: [gp3]}
