name: citus
title: Transfers between two Citus workers, under crashes
duration: 30s
network:
  zones: {a: us-east-1, b: us-west-2}
hardware: {small: {cores: 2, memory: 1GB}}
servers:
  coord: {zone: a, hardware: small}
  w1: {zone: a, hardware: small}
  w2: {zone: b, hardware: small}
citus: {coordinator: coord, workers: [w1, w2], shard_count: 4, recover_2pc_interval: 2s}
workload:
  pgbench: {scale: 1}
  distribute: {pgbench_accounts: aid}
  transactions:
    transfer: |
      \set from random(1, 50000)
      \set to random(50001, 100000)
      BEGIN;
      UPDATE pgbench_accounts SET abalance = abalance - 1 WHERE aid = :from;
      UPDATE pgbench_accounts SET abalance = abalance + 1 WHERE aid = :to;
      COMMIT;
  clients:
    app: {zone: a, count: 4, rate: 16/s, run: transfer, connect: coord}
faults: []
invariants: [atomicCommit, noAcknowledgedLoss]
hunt: {faults: [crash], at_most: 3}
