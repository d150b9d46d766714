name: github-2018
title: A 43-second partition leaves two coasts with diverged writes
lesson: |
  On 21 October 2018 GitHub's US East Coast data centre lost its connection to the other sites for
  43 s. Replication was asynchronous and the majority that elects a primary was elsewhere, so a
  server on the West Coast was promoted. When the link returned, each coast had writes that the
  other lacked (954 on the busiest cluster), and the applications in the East were using a database
  60 ms away. GitHub did not fail back until the East had been restored and had caught up: 24 hours
  and 11 minutes for a 43-second fault.

  This is the same topology on Postgres with Patroni. The majority is in the West and in the cloud,
  and the lease of the leader in the East expires before the 43 s are over. Commits that it
  acknowledged but had not sent are lost. From then on, each transaction from the East makes several
  round trips across the continent.

  `the-day` continues as GitHub did: rewinding is not allowed, so the servers in the East are
  rebuilt over a slow link. After the partition, one real hour takes half a minute here.

  | then, UTC | what happened | `the-day` |
  | --- | --- | --- |
  | 22:52 | the link fails for 43 s, and the West is promoted | 60 s, and 85 s |
  | 00:41 | the restore of the first servers in the East starts | from 114 s |
  | 06:51 | they are back and start to catch up | at 300 s |
  | 11:12 | the primaries are in the East again | at 433 s |
  | 16:24 | the last replicas are in sync | at 586 s |
  | 23:03 | the backlog of jobs is processed | not simulated |

  The other variants show what would have helped: electing only within the East (`stay-home`, where
  clients in the East notice nothing), or a lease that outlasts a short partition (`patient`).
  Nothing is lost then, but a leader that cannot reach the DCS still steps down after retry_timeout,
  and writes stop until the link returns.
seed: 2018
duration: 130s
warmup: 10s

network:
  zones: {east: us-east-1, west: us-west-2, cloud: us-east-2}
  rtt: {us-east-1~us-west-2: 60ms, us-east-1~us-east-2: 12ms, us-east-2~us-west-2: 50ms}
servers:
  east-1: {zone: east}
  east-2: {zone: east, standby_of: east-1}
  west-1: {zone: west, standby_of: east-1}
  west-2: {zone: west, standby_of: west-1, tags: {replicatefrom: west-1}}
postgresql:
  wal_log_hints: on
  # A client in the West that was between BEGIN and COMMIT keeps its row locks during the partition.
  # Without this timeout the East would wait for them until the link returns.
  idle_in_transaction_session_timeout: 2s
patroni: {ttl: 20, loop_wait: 5, retry_timeout: 5, use_pg_rewind: true}
etcd: {members: [east, west, cloud]}

workload:
  pgbench: {scale: 10}
  transactions:
    push: {builtin: tpcb-like}
  clients:
    east:
      {zone: east, count: 16, rate: 8/s, run: push, connect: {hosts: all, connect_timeout: 2,
       target_session_attrs: read-write, tcp_user_timeout: 3000}}
    west:
      {zone: west, count: 4, rate: 2/s, run: push, connect: {hosts: all, connect_timeout: 2,
       target_session_attrs: read-write, tcp_user_timeout: 3000}}

faults:
  - {at: 60s, partition: [[east], [west, cloud]], for: 43s}

observe:
  - failover.count == 1
expect:
  - commits.lost > 20                     # acknowledged in the East, never sent
  - commits.lost < 43s * 8/s              # and no more than it wrote while the link was down
  - split_brain.duration == 0s            # the lease expires before the West promotes
  - clients.west.outage.write < 43s       # writes resumed in the West before the link returned
  - clients.east.latency.write.p50 > 400ms # seven round trips of 60 ms each

variants:
  the-day:
    title: The servers in the East are rebuilt and become primary again hours later
    set: {patroni.use_pg_rewind: false, duration: 620s, workload.clients.east.rate: 3/s}
    faults+:
      - {at: 104s, slow_network: {from: west-1, to: east-1, bandwidth: 10.5Mbit}}
      - {at: 104s, slow_network: {from: east-1, to: east-2, bandwidth: 9.2Mbit}}
      - {at: 114s, patronictl: {reinit: east-1}}
      - {at: 430s, switchover: east-1}
      - {at: 435s, patronictl: {reinit: east-2}}
    observe: [failover.count == 1, switchover.count == 1]
    expect:
      - servers.east-1.basebackup.time > 150s
      - redundancy.reduced > 10 * 43s       # until the last server is back
      - commits.lost > 5
  stay-home:
    title: The DCS runs only in the East, so no other site can elect a leader
    set:
      etcd.members:
        [{name: e1, zone: east}, {name: e2, zone: east}, {name: e3, zone: east}]
    observe: [clients.west.outage.write > 40s]
    expect: [failover.count == 0, commits.lost == 0, clients.east.outage.write < 10s]
  patient:
    title: A two-minute lease outlasts the partition, and writes stop meanwhile
    set:
      patroni.ttl: 120
    observe: [clients.west.outage.write > 40s]
    expect: [failover.count == 0, commits.lost == 0, outage.write > 40s]
