name: alone
title: A primary crashes, then loses power; nobody manages it
duration: 40s
network: {zones: {a: us-east-1, b: us-east-1}}
hardware: {db: {cores: 2, memory: 4GB, disk: {kind: nvme, fsync: 10ms}}}
servers:
  pg1: {zone: a, hardware: db}
  pg2: {zone: b, hardware: db, standby_of: pg1}
workload:
  pgbench: {scale: 1}
  transactions:
    write: UPDATE pgbench_branches SET bbalance = bbalance + 1 WHERE bid = 1;
    read: SELECT bbalance FROM pgbench_branches WHERE bid = 1;
  clients:
    app:
      zone: a
      count: 4
      rate: 60/s
      run: {write: 1, read: 1}
      connect: {hosts: pg1, keepalives_idle: 2s, keepalives_interval: 1s}
faults:
  - {at: 5s, crash: pg1, for: 1s}
  - {at: 10s, power_off: pg1, for: 2s}
invariants: [noAcknowledgedLoss, eventuallyWritable, boundedLag, readYourWrites, monotonicReads]
hunt: {faults: [slow_disk], at_most: 1, duration: 40s}
