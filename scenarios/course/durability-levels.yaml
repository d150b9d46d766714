name: durability-levels
title: With synchronous_commit off, a crash loses the last acknowledged commits
lesson: |
  `synchronous_commit` chooses how far a commit's WAL must get before the client is told. With
  `off` the client does not wait at all: the WAL writer flushes the record up to
  `wal_writer_delay` later, and a power failure in between loses the commit. With `local` the
  client waits for the primary's disk, and with `on` also for the disk of a synchronous standby.

  Here the primary loses power and boots again. There is no failover, so `local` is enough.
seed: 1
duration: 40s
warmup: 1s

network:
  zones: {a: us-east-1, b: us-east-2}
  rtt: {same-zone: 0.2ms, us-east-1~us-east-2: 12ms}
hardware:
  db: {cores: 4, memory: 16GB, disk: {kind: nvme, fsync: 1ms}}
postgresql: {synchronous_commit: "off", synchronous_standby_names: pg2}
servers:
  pg1: {zone: a, hardware: db}
  pg2: {zone: b, hardware: db, standby_of: pg1}

workload:
  pgbench: {scale: 1}
  transactions:
    write: {builtin: simple-update}
  clients:
    app: {zone: a, count: 8, rate: 80/s, run: write, connect: pg1}

faults:
  - {at: 10.15s, power_off: pg1, for: 2s}

observe:
  - outage.write > 2s
expect:
  - commits.lost > 0

variants:
  local:
    title: Wait for the primary's disk
    set: {postgresql.synchronous_commit: local}
    expect: [commits.lost == 0, latency.write.p50 < 12ms]
  standby:
    title: Wait for the standby's disk too
    set: {postgresql.synchronous_commit: "on"}
    expect: [commits.lost == 0, latency.write.p50 > 12ms]
