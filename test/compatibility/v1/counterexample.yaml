name: stored-noAcknowledgedLoss
title: A schedule that breaks noAcknowledgedLoss
lesson: >
  noAcknowledgedLoss is broken at 5.791 s by app/1: was told that 0/1590E88 is committed, and it is
  lost: asynchronous commit, not flushed when pg1 lost power at 5.9 s. Without this fault the
  promise holds.
seed: 9
duration: 7s
network: {zones: {a: us-east-1, b: us-east-1, c: us-east-1}, rtt: {same-region: 1ms}}
hardware: {db: {cores: 2, memory: 4GB, profile: profile.json, price: 100}}
postgresql: {version: 16, shared_buffers: 128MB, synchronous_commit: off}
servers: {pg1: {zone: a, hardware: db}, pg2: {zone: b, hardware: db, standby_of: pg1}}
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
      count: 1
      rate: 10/s
      run: {write: 3, read: 1}
      connect: {hosts: all, target_session_attrs: read-write, connect_timeout: 2, tcp_user_timeout: 3000}
faults: [{at: 5.9s, power_off: pg1, for: 60s}]
invariants: [noAcknowledgedLoss]
