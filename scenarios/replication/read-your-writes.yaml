name: read-your-writes
title: 'Reading your own writes on a replica: four ways to make it work'
lesson: |
  After each write, the session reads the row back. Reads go to two replicas, one of which replays
  with a one-second delay (`recovery_min_apply_delay`). Without a rule, most reads miss the write,
  because the reply to COMMIT is faster than replication.

  - With a window, reads go to the primary for a while after each write.
  - With LSN routing, the client first asks a replica whether it has replayed that far, which costs
    a round trip, and otherwise reads from the primary.
  - With `remote_apply`, the commit waits until the replicas have replayed it.
  - `max_lag` excludes the delayed replica. Reads are then less than 100 ms stale instead of a
    second, and half of the read capacity is gone.
seed: 31
duration: 5s
warmup: 3s

network:
  zones: {a: us-east-1, b: us-east-1}
  rtt: {same-zone: 0.2ms, same-region: 1ms}
hardware:
  db: {cores: 4, memory: 16GB, disk: {kind: nvme, fsync: 0.5ms}}
servers:
  main: {zone: a, hardware: db}
  prompt: {zone: b, hardware: db, standby_of: main}
  late: {zone: b, hardware: db, standby_of: main, recovery_min_apply_delay: 1s}
routing:
  app: {writes: main, reads: [prompt, late], balance: random, read_your_writes: none}

workload:
  pgbench: {scale: 10}
  transactions:
    edit: {builtin: simple-update}
    look: {builtin: select-only}
  clients:
    app: {zone: a, count: 16, rate: 150/s, run: {edit: 1, look: 1}, connect: routing.app, reread: 100%}

observe:
  - reads.total > 100
expect:
  - reads.stale_fraction > 0.5
  - reads.staleness.max > 0.9s

base:
  title: Every read goes to a replica
variants:
  window:
    title: Reads go to the primary for 2 s after a write
    set: {routing.app.read_your_writes: {window: 2s}}
    expect: [reads.stale == 0]
  by-lsn:
    title: Reads go to a replica that has replayed the write
    set: {routing.app.read_your_writes: lsn}
    expect: [reads.stale == 0]
  remote-apply:
    title: synchronous_commit = remote_apply on both replicas, without a replay delay
    set:
      servers.late.recovery_min_apply_delay: null
      postgresql.synchronous_standby_names: "FIRST 2 (prompt, late)"
      postgresql.synchronous_commit: remote_apply
    expect: [reads.stale == 0, latency.write.p50 > 5 * 0.2ms + 0.5ms + 1ms + 0.5ms]
  max-lag:
    title: Replicas that lag by more than half a second are excluded
    set: {routing.app.max_lag: 500ms}
    expect: [reads.staleness.max < 100ms]

claims:
  - id: D94
    says: >-
      With remote_apply the standby has replayed the commit, so a session reads its own writes
      everywhere
    source: common advice
    variant: remote-apply
    expect: [reads.stale == 0]
  - id: D172
    says: Consistency needs lag-aware routing
    source: common advice
    variant: max-lag
    expect: [reads.staleness.max < 500ms]
    by_construction: the variant sets max_lag to the limit that is checked
