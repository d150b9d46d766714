duration: 5s
servers: {pg1: {}, pg2: {standby_of: pg1}}
postgresql: {synchronous_commit: off, fsync: off}
workload:
  pgbench: {scale: 1}
  clients: {app: {count: 1, rate: 10/s, run: simple-update, connect: pg1}}
invariants: [noAcknowledgedLoss]
slo: [outage.write < 1s]
hunt: {faults: [power_off], at_most: 1, duration: 20s, permanent_losses: off}
