name: neon
title: A Neon compute loses power while it reaches only one safekeeper
duration: 30s
network: {zones: {a: us-east-1, b: us-east-1, c: us-east-1}}
hardware: {db: {cores: 2, memory: 1GB}}
servers:
  pg1: {zone: a, hardware: db, storage: {kind: neon}}
workload:
  pgbench: {scale: 1}
  transactions:
    write: UPDATE pgbench_branches SET bbalance = bbalance + 1 WHERE bid = 1;
  clients:
    app: {zone: a, count: 2, rate: 20/s, run: write, connect: pg1, socket_timeout: 3s}
faults:
  - {at: 2s, cut: {from: pg1, to: [pg1-safekeeper-2, pg1-safekeeper-3]}, for: 3s}
  - {at: 4s, power_off: pg1, for: 1s}
invariants: [noAcknowledgedLoss, eventuallyWritable]
hunt: {faults: [power_off, partition, cut], at_most: 2, duration: 30s}
