name: synchronous
title: The synchronous standby is cut off, then it is all that is left
duration: 92s
network:
  zones: {a: us-east-1, b: us-east-1, c: us-east-1, d: us-east-1, e: us-east-1, f: us-east-1}
servers:
  pg1: {zone: a}
  pg2: {zone: b, standby_of: pg1}
  pg3: {zone: c, standby_of: pg1}
patroni: {ttl: 20, loop_wait: 2, retry_timeout: 3, synchronous_mode: on, postgresql: {use_pg_rewind: true}}
etcd: {members: [d, e, f]}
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
  - {at: 17s, partition: [[pg2], [pg1, pg3]], for: 2500ms}
  - {at: 19s, power_off: pg1}
  - {at: 19s, power_off: pg3, for: 25s}
invariants: [noAcknowledgedLoss, noSplitBrain, eventuallyWritable]
hunt: {faults: [packet_loss], at_most: 1, duration: 92s}
