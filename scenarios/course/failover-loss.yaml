name: failover-loss
title: A failover keeps only the commits that the standby has received
lesson: |
  The primary's zone loses its uplink, and two seconds later the primary loses power. With
  asynchronous replication, the primary acknowledges commits during those two seconds although no
  standby has them. Patroni then promotes the standby, and the commits are gone. With
  `synchronous_mode` the same commits wait and are never acknowledged, at the price of a round trip
  to the standby in every commit.

  `async-failover` shows the same with three regions and HAProxy.
seed: 1
duration: 48s
warmup: 2s

network:
  zones: {a: us-east-1, b: us-east-2, c: us-east-2}
  rtt: {same-zone: 0.2ms, us-east-1~us-east-2: 12ms}
hardware:
  db: {cores: 4, memory: 16GB, disk: {kind: nvme, fsync: 1ms}}
servers:
  pg1: {zone: a, hardware: db}
  pg2: {zone: b, hardware: db, standby_of: pg1}
patroni: {ttl: 20, loop_wait: 5, retry_timeout: 5}
etcd: {members: [a, b, c]}

workload:
  pgbench: {scale: 1}
  transactions:
    write: |
      \set aid random(1, 100000 * :scale)
      UPDATE pgbench_accounts SET abalance = abalance + 1 WHERE aid = :aid;
  clients:
    app: {zone: a, count: 8, think: {mean: 200ms}, run: write, connect: {hosts: all, target_session_attrs: read-write, connect_timeout: 2s, tcp_user_timeout: 5s}, socket_timeout: 10s}

faults:
  - {at: 18s, partition: [[a], [b, c]], for: 3s}
  - {at: 20s, power_off: pg1}

observe:
  - failover.count == 1
expect:
  - commits.lost > 0.5 * 40/s * 2s

variants:
  sync:
    title: Patroni keeps a synchronous standby
    set: {patroni.synchronous_mode: true}
    expect: [commits.lost == 0, latency.write.p50 > 12ms]
