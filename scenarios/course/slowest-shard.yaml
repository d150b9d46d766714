name: slowest-shard
title: A query that visits every shard is as slow as the slowest one
lesson: |
  A table is spread over four shards, and the network to one of them becomes slow. A query that
  names one value of the shard key visits one shard, so three in four such queries notice nothing.
  A query over a range of keys fans out to all four and must wait for the last answer, so every one
  of them is slow.

  `fan-out` shows the cost of visiting every partition within one server.
seed: 1
duration: 20s
warmup: 1s

network:
  zones: {a: us-east-1, b: us-east-1}
  rtt: {same-zone: 0.2ms, same-region: 1ms}
hardware:
  db: {cores: 2, memory: 2GB, disk: {kind: nvme}}
servers:
  shard: {zone: b, hardware: db, replicas: 4}
shards: {by: modulo, key: aid, servers: [shard]}

workload:
  pgbench: {scale: 4}
  transactions:
    lookup: |
      \set aid random(1, 400000)
      SELECT abalance FROM pgbench_accounts WHERE aid = :aid;
    search: |
      \set aid random(1, 399000)
      \set last :aid + 99
      SELECT abalance FROM pgbench_accounts WHERE aid BETWEEN :aid AND :last;
  clients:
    app: {zone: a, count: 48, rate: 200/s, run: lookup}

faults:
  - {at: 5s, slow_network: {between: [a, shard-2], delay: 50ms}}

observe:
  - latency.p99 > 100ms
expect:
  - latency.p50 < 5ms

variants:
  every-shard:
    title: Each query visits all four shards
    set: {workload.clients.app.run: search}
    expect: [latency.p50 > 100ms]
