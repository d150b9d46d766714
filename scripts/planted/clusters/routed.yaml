name: routed
title: Clients come through HAProxy; the leader loses power and comes back
duration: 122s
network:
  zones: {a: us-east-1, b: us-east-1, c: us-east-1}
servers:
  pg1: {zone: a}
  pg2: {zone: b, standby_of: pg1}
  pg3: {zone: c, standby_of: pg1}
patroni: {ttl: 20, loop_wait: 2, retry_timeout: 3, postgresql: {use_pg_rewind: true}}
etcd: {members: [a, b, c]}
haproxy: {zone: a, inter: 2s, fall: 3, rise: 2, on-marked-down: shutdown-sessions}
workload:
  pgbench: {scale: 1}
  transactions:
    write: {builtin: simple-update}
  clients:
    app:
      zone: a
      count: 2
      rate: 10/s
      run: write
      connect: haproxy.primary
faults:
  - {at: 10s, power_off: pg1, for: 35s}
invariants: [noSplitBrain, eventuallyWritable, boundedLag]
hunt: {faults: [packet_loss], at_most: 1, duration: 122s}
