# The scenario that every cluster changes. Its load is light, so that a schedule is cheap.
network: {zones: {a: us-east-1, b: us-east-1, c: us-east-1}}
hardware: {db: {cores: 2, memory: 1GB}}
postgresql: {wal_log_hints: on}
servers:
  pg1: {zone: a}
  pg2: {zone: b, standby_of: pg1}
  pg3: {zone: c, standby_of: pg1}
workload:
  pgbench: {scale: 1}
  clients:
    app:
      zone: c
      count: 1
      rate: 1/s
      run: simple-update
      connect: {hosts: all, target_session_attrs: read-write}
      connect_timeout: 2s
      socket_timeout: 5s
invariants: [noSplitBrain, eventuallyWritable]
