name: stored
title: A Patroni cluster loses its primary
lesson: Asynchronous replication can lose acknowledged commits.
seed: 7
duration: 45s
warmup: 1s
network:
  zones: {a: us-east-1, b: us-east-1, c: us-east-1}
  rtt: {same-region: 1ms}
hardware:
  db: {cores: 2, memory: 4GB, profile: profile.json, price: 100}
postgresql: {version: 16, shared_buffers: 128MB}
servers:
  pg1: {zone: a, hardware: db}
  pg2: {zone: b, hardware: db, standby_of: pg1}
etcd: {members: [a, b, c]}
patroni: {ttl: 20, loop_wait: 2, retry_timeout: 3}
workload:
  pgbench: {scale: 1}
  transactions:
    write: {builtin: simple-update}
    read: |
      \set aid random(1, 100000)
      SELECT abalance FROM pgbench_accounts WHERE aid = :aid;
  clients:
    app:
      zone: c
      count: 4
      rate: 10/s
      run: {write: 3, read: 1}
      connect: {hosts: all, target_session_attrs: read-write, connect_timeout: 2, tcp_user_timeout: 3000}
faults:
  - {at: 3s, cut: {from: pg1, to: pg2}}
  - {at: 4s, power_off: pg1}
observe: [failover.count == 1]
expect: [commits.lost > 0]
claims:
  - {id: loss, says: Asynchronous replication loses commits, source: common advice, expect: [commits.lost > 0]}
invariants: [noSplitBrain]
hunt: {faults: [partition], at_most: 1, duration: 90s}
variants:
  short-ttl:
    title: A faster loop
    set: {patroni.loop_wait: 1}
    expect: [outage.write < 40s]
