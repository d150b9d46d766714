name: watchdog
title: The agent of the leader hangs; its machine has a watchdog
duration: 160s
network:
  zones: {a: us-east-1, b: us-east-1, c: us-east-1}
servers:
  pg1: {zone: a}
  pg2: {zone: b, standby_of: pg1}
  pg3: {zone: c, standby_of: pg1}
patroni: {ttl: 20, loop_wait: 2, retry_timeout: 3, postgresql: {use_pg_rewind: true}}
etcd: {members: [a, b, c]}
fencing: watchdog
workload:
  pgbench: {scale: 1}
  transactions:
    write: {builtin: simple-update}
  clients:
    app:
      zone: b
      count: 2
      rate: 10/s
      run: write
      connect:
        hosts: all
        target_session_attrs: read-write
        connect_timeout: 2s
        tcp_user_timeout: 5s
        keepalives_idle: 5s
        keepalives_interval: 1s
        keepalives_count: 3
faults:
  - {at: 12s, pause: pg1.patroni, for: 40s}
invariants: [noSplitBrain, eventuallyWritable, boundedLag]
hunt: {faults: [packet_loss], at_most: 1, duration: 160s}
