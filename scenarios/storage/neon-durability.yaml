name: neon-durability
title: On Neon, a commit needs two of three safekeepers, and the compute holds nothing durable
lesson: |
  A commit returns when two of three safekeepers have flushed its WAL. The second is in another
  zone, so a write takes 1.3 ms here, against 0.35 ms on a local disk. Losing one safekeeper changes
  nothing. Losing two stops writes until one returns, while reads continue.

  The pageserver is not part of a commit. Without it, cached pages can be read and changed until
  the WAL that it has not ingested reaches max_replication_write_lag; then writers sleep.

  The compute holds nothing durable. After a power failure it is ready in 55 ms, without redo, but
  with empty caches: the p99 of reads rises from 0.24 to 1.1 ms. A replica that was 2 s behind is
  promoted without loss, because it continues from the safekeepers' WAL. On local disks the same
  failure loses about 200 commits. If the first compute still runs, the new term fences it. Only
  asynchronous commits can be lost.
seed: 27
duration: 20s
warmup: 2s

network:
  zones: {a: us-east-1, b: us-east-1, c: us-east-1}
  rtt: {same-zone: 0.2ms, same-region: 1ms}
hardware:
  db: {cores: 2, memory: 2GB, disk: {kind: nvme}}
servers:
  pg1:
    zone: a
    hardware: db
    storage: {kind: neon, safekeepers: [a, b, c], pageservers: [a]}

workload:
  pgbench: {scale: 5}
  transactions:
    write: |
      \set aid random(1, 100000 * :scale)
      UPDATE pgbench_accounts SET abalance = abalance + 1 WHERE aid = :aid;
    read: {builtin: select-only}
  clients:
    writers: {zone: a, count: 4, think: 40ms, run: write, connect: pg1}
    readers: {zone: a, count: 2, think: 40ms, run: read, connect: pg1}

observe:
  - commits.acknowledged > 100
expect:                                    # the client's round trip, and one to the next zone
  - commits.lost == 0
  - latency.write.p50 > 0.2ms + 1ms
  - latency.write.p50 < 0.2ms + 1ms + 0.3ms

variants:
  one-safekeeper:
    title: One safekeeper is down for 10 s
    set: {faults: [{at: 5s, power_off: pg1-safekeeper-1, for: 10s}]}
    expect: [commits.lost == 0, outage.write < 100ms]
  two-safekeepers:
    title: Two safekeepers are down for 10 s
    set: {faults: [{at: 5s, power_off: [pg1-safekeeper-2, pg1-safekeeper-3], for: 10s}]}
    expect: [commits.lost == 0, outage.write > 9s, outage.read < 100ms]
  pageserver-lost:
    title: The pageserver is down for 10 s, with a low limit on its lag
    set:
      servers.pg1.storage.max_replication_write_lag: 2MB
      faults: [{at: 5s, power_off: pg1-pageserver-1, for: 10s}]
    observe: [servers.pg1.neon.throttled > 1s]
    expect: [commits.lost == 0, outage.write > 5s, outage.read < 100ms]
  compute-lost:
    title: The compute loses power for 1 s
    set: {faults: [{at: 10s, power_off: pg1, for: 1s}]}
    observe: [servers.pg1.neon.elections == 1]
    expect: [commits.lost == 0, outage.write < 5s, servers.pg1.neon.getpage.count > 500]
  asynchronous:
    title: The compute loses power, with synchronous_commit = off
    set: {faults: [{at: 10s, power_off: pg1, for: 1s}], postgresql.synchronous_commit: "off"}
    expect: [commits.lost > 0]
  replaced:
    title: The compute is lost for good, and a replica that was cut off from it is promoted
    set:
      servers.pg2: {zone: b, hardware: db, standby_of: pg1}
      workload.clients.writers.connect: &either
        {hosts: [pg1, pg2], target_session_attrs: read-write, connect_timeout: 2s}
      workload.clients.writers.socket_timeout: 2s
      faults: &lost
        - {at: 8s, cut: {from: pg1, to: pg2}}
        - {at: 10s, power_off: pg1}
        - {at: 11s, promote: pg2}
    observe: [servers.pg2.neon.elections == 1]
    expect: [commits.lost == 0]
  replaced-local:
    title: The same on local disks, with an asynchronous standby
    set:
      servers.pg1.storage: {kind: local}
      servers.pg2: {zone: b, hardware: db, standby_of: pg1}
      workload.clients.writers.connect: *either
      workload.clients.writers.socket_timeout: 2s
      faults: *lost
    expect: [commits.lost > 100]
  two-computes:
    title: A replica is promoted while the first compute still runs
    set:
      servers.pg2: {zone: b, hardware: db, standby_of: pg1}
      workload.clients.writers.connect: *either
      faults: [{at: 10s, promote: pg2}]
    observe: [servers.pg1.neon.fenced == 1]
    expect: [commits.lost == 0, outage.write < 3s]

claims:
  - id: D27
    says: A commit waits for the second of three safekeepers, so for one round trip between zones
    source: common advice
    expect: [latency.write.p50 > 0.2ms + 1ms, latency.write.p50 < 0.2ms + 2 * 1ms]
    by_construction: the model's commit waits for two of three safekeepers
  - id: D27-one
    says: Losing one safekeeper is harmless
    source: common advice
    variant: one-safekeeper
    expect: [commits.lost == 0, outage.write < 100ms]
    by_construction: the model's commit waits for two of three safekeepers
  - id: D27-two
    says: Losing two safekeepers stalls commits and loses none
    source: common advice
    variant: two-safekeepers
    expect: [commits.lost == 0, outage.write > 9s]
    by_construction: the model's commit waits for two of three safekeepers
  - id: D29
    says: The compute is stateless, and restarts in seconds without loss but with cold caches
    source: common advice
    variant: compute-lost
    expect: [commits.lost == 0, outage.write < 5s, servers.pg1.neon.getpage.count > 500]
  - id: D42
    says: On Neon the WAL is the database, so every commit survives the loss of its server
    source: common advice
    variant: replaced
    expect: [commits.lost == 0]
  - id: D42-local
    says: On a local disk, commits that no standby has are lost with their server
    source: common advice
    variant: replaced-local
    expect: [commits.lost > 0]
    by_construction: the variant cuts off the standby 2 s before the crash
