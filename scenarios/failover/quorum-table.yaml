name: quorum-table
title: A majority of DCS members must survive, and a fourth member adds nothing
lesson: |
  The cluster can have a leader while more than half of the DCS members are up: floor(n/2) + 1. So 3
  members survive the loss of 1, 5 survive 2 and 7 survive 3, while 2, 4 or 6 members survive no
  more than one member fewer would. The member that completes the majority needs no database: here
  there are two servers and a witness. The witness does not add a copy of the data either.
seed: 9
duration: 100s
warmup: 5s

network:
  zones: {a: us-east-1, b: us-east-1, c: us-east-1}
  rtt: {same-zone: 0.2ms, same-region: 1ms}
hardware:
  db: {cores: 2, memory: 8GB}
servers:
  pg1: {zone: a, hardware: db}
  pg2: {zone: b, hardware: db, standby_of: pg1}
patroni: {ttl: 30, loop_wait: 10, retry_timeout: 10}
etcd: {members: [a, b, c]}

workload:
  pgbench: {scale: 1}
  transactions:
    write: {builtin: simple-update}
  clients:
    app: {zone: b, count: 4, rate: 10/s, run: write, connect: {hosts: all, target_session_attrs: read-write, connect_timeout: 2s, tcp_user_timeout: 5s}}

faults:
  - {at: 30s, zone_outage: a}

observe:
  - outage.write > 5s
expect:                             # 2 of 3; the third votes and holds no data
  - failover.count == 1
  - outage.write < 45s

variants:
  one:
    title: 1 member, in the zone that fails
    set: {etcd.members: [a]}
    expect: [failover.count == 0, outage.write > 65s]
  two:
    title: 2 members, 1 left
    set: {etcd.members: [a, b]}
    expect: [failover.count == 0, outage.write > 65s]
  four:
    title: 4 members, 2 left
    set: {etcd.members: [a, a, b, c]}
    expect: [failover.count == 0, outage.write > 65s]
  five:
    title: 5 members, 3 left
    set: {etcd.members: [a, a, b, b, c]}
    expect: [failover.count == 1, outage.write < 45s]
  six:
    title: 6 members, 3 left
    set: {etcd.members: [a, a, a, b, b, c]}
    expect: [failover.count == 0, outage.write > 65s]
  seven:
    title: 7 members, 4 left
    set: {etcd.members: [a, a, a, b, b, c, c]}
    expect: [failover.count == 1, outage.write < 45s]

claims:
  - id: D146
    says: A quorum is floor(N/2) + 1, and with 2 of 2 the loss of one halts everything
    source: common advice
    variant: two
    expect: [failover.count == 0]
    by_construction: the model's quorum is this formula
  - id: D147
    says: A witness takes part in the consensus and holds no data
    source: common advice
    expect: [failover.count == 1]
    by_construction: the scenario puts an etcd member in a zone without a server
  - id: D150
    says: An odd number of members is better than the next even one
    source: common advice
    variant: four
    expect: [failover.count == 0]
    by_construction: the variant puts two of the four members in the zone that fails
