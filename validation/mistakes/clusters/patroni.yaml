watchdog:
  set:
    patroni: {use_pg_rewind: true, watchdog: {kind: hardware}}
    etcd: {members: [a, b, c]}
    fencing: watchdog
  mistakes:
    software-device:
      set: {patroni.watchdog.kind: software}
      violates: noSplitBrain
      proof: [{at: 15s, pause: a, for: 70s}]
    mode-off:
      set: {patroni.watchdog.mode: 'off'}
      violates: noSplitBrain
      proof: [{at: 15s, pause: pg1.patroni, for: 70s}]
    left-paused:
      set: {patroni.pause: true}
      violates: eventuallyWritable
      proof: [{at: 15s, power_off: pg1}]
    one-etcd-beside-pg1:
      set: {etcd.members: [a]}
      violates: eventuallyWritable
      proof: [{at: 15s, power_off: pg1}]
    one-etcd-beside-pg3:
      set: {etcd.members: [c]}
      violates: eventuallyWritable
      proof: [{at: 15s, power_off: pg3}]
    one-dedicated-etcd:
      set: {etcd.members: [{name: b, dedicated: true}]}
      violates: eventuallyWritable
      proof: [{at: 15s, power_off: etcd.b}]
    two-etcd-members:
      set: {etcd.members: [b, c]}
      violates: eventuallyWritable
      proof: [{at: 15s, power_off: pg2}]
    client-omits-pg3:
      set: {workload.clients.app.connect.hosts: [pg1, pg2]}
      violates: eventuallyWritable
      proof: [{at: 15s, switchover: pg3}]
    client-takes-any-server:
      set: {workload.clients.app.connect.target_session_attrs: any}
      violates: eventuallyWritable
      proof: [{at: 15s, power_off: pg1, for: 60s}, {at: 120s, restart: [pg2, pg3]}]
    no-socket-timeout:
      set: {workload.clients.app.socket_timeout: null}
      violates: eventuallyWritable
      proof: [{at: 15s, pause: pg1, for: 10s}, {at: 20s, power_off: pg1}]

pair:
  like: watchdog
  set:
    servers.pg3: null
  mistakes:
    pg2-nofailover:
      set: {servers.pg2.tags: {nofailover: true}}
      violates: eventuallyWritable
      proof: [{at: 15s, power_off: pg1}]
    pg1-nofailover-priority:
      set: {servers.pg1.tags: {failover_priority: 0}}
      violates: eventuallyWritable
      proof: [{at: 15s, switchover: pg2}, {at: 60s, power_off: pg2}]
    no-rewind:
      set: {patroni.use_pg_rewind: false}
      violates: eventuallyWritable
      proof: [{at: 15s, partition: [[pg1], [pg2, etcd.c]], for: 60s}, {at: 150s, power_off: pg2}]
    pg2-not-started-at-boot:
      set: {supervisor: {processes: {pg2.patroni: {kind: systemd, start_at_boot: off}}}}
      violates: eventuallyWritable
      proof: [{at: 15s, power_off: pg2, for: 10s}, {at: 90s, power_off: pg1}]

sync-pair:
  like: pair
  set:
    patroni.synchronous_mode: on
  mistakes:
    strict:
      set: {patroni.synchronous_mode_strict: true}
      violates: eventuallyWritable
      proof: [{at: 15s, power_off: pg2}]
    pg1-nosync:
      set: {servers.pg1.tags: {nosync: true}}
      violates: eventuallyWritable
      proof: [{at: 30s, switchover: pg2}, {at: 90s, power_off: pg2}]

# A lease fences only while Patroni runs.
lease:
  set:
    patroni: {use_pg_rewind: true}
    etcd: {members: [a, b, c]}
    hunt.except: [pause, {crash: [pg1.patroni, pg2.patroni, pg3.patroni]}]
  mistakes:
    no-fencing:
      set: {fencing: none}
      violates: noSplitBrain
      proof: [{at: 15s, partition: [[pg1], [pg2, pg3]], for: 90s}]

consul:
  like: watchdog
  set:
    etcd: null
    consul: {members: [a, b, c]}
  mistakes:
    two-members:
      set: {consul.members: [a, c]}
      violates: eventuallyWritable
      proof: [{at: 15s, power_off: pg3}]

zookeeper:
  like: watchdog
  set:
    etcd: null
    zookeeper: {members: [a, b, c]}
  mistakes:
    # ZooKeeper grants a session at most 40 s, so the key expires before the watchdog fires.
    session-shorter-than-ttl:
      set: {patroni.ttl: 90}
      violates: noSplitBrain
      proof: [{at: 15s, pause: pg1.patroni, for: 70s}]

kubernetes:
  like: watchdog
  set:
    etcd: null
    kubernetes: {members: [a, b, c]}

stonith:
  set:
    patroni: {use_pg_rewind: true}
    etcd: {members: [a, b, c]}
    fencing: stonith
  mistakes:
    pg1-mapped-to-pg2:
      set: {stonith.pcmk_host_map: {pg1: pg2}}
      violates: noSplitBrain
      proof: [{at: 15s, pause: pg1.patroni, for: 150s}]
    pg2-mapped-to-pg1:
      set: {stonith.pcmk_host_map: {pg2: pg1}}
      violates: noSplitBrain
      proof: [{at: 15s, switchover: pg2}, {at: 45s, pause: pg2.patroni, for: 70s}]
    pg3-mapped-to-pg2:
      set: {stonith.pcmk_host_map: {pg3: pg2}}
      violates: noSplitBrain
      proof: [{at: 15s, switchover: pg3}, {at: 45s, pause: pg3.patroni, for: 70s}]
    shared-power:
      set: {stonith.power: shared}
      violates: eventuallyWritable
      proof: [{at: 15s, power_off: pg1}]
    wrong-password:
      set: {stonith.failure: 100%}
      violates: eventuallyWritable
      proof: [{at: 15s, power_off: pg1}]

sync:
  like: watchdog
  set:
    patroni.synchronous_mode: on
    patroni.synchronous_mode_strict: true
    invariants: [noSplitBrain, eventuallyWritable, noAcknowledgedLoss]
  mistakes:
    pg2-commits-locally:
      set: {servers.pg2.postgresql: {synchronous_commit: local}}
      violates: noAcknowledgedLoss
      proof: [{at: 30s, switchover: pg2}, {at: 70s, partition: [[pg2], [pg1, pg3]], for: 90s}]
    pg3-commits-asynchronously:
      set: {servers.pg3.postgresql: {synchronous_commit: 'off'}}
      violates: noAcknowledgedLoss
      proof:
        - {at: 15s, power_off: pg2, for: 60s}
        - {at: 70s, switchover: pg3}
        - {at: 130s, partition: [[pg3], [pg1, pg2]], for: 90s}

quorum:
  like: sync
  set:
    patroni.synchronous_mode: quorum
  mistakes:
    pg3-commits-locally:
      set: {servers.pg3.postgresql: {synchronous_commit: local}}
      violates: noAcknowledgedLoss
      proof: [{at: 30s, switchover: pg3}, {at: 70s, partition: [[pg3], [pg1, pg2]], for: 90s}]

# A server without its volume counts as a primary until its next flush, and never returns. The
# cluster therefore keeps its commits, but neither noSplitBrain nor progress.
storage:
  like: sync
  set:
    patroni.watchdog: null
    fencing: storage
    invariants: [noAcknowledgedLoss]
  mistakes:
    pg2-commits-locally:
      set: {servers.pg2.postgresql: {synchronous_commit: local}}
      violates: noAcknowledgedLoss
      proof: [{at: 30s, switchover: pg2}, {at: 70s, partition: [[pg2], [pg1, pg3]], for: 90s}]

# The fence itself keeps a deposed primary from acknowledging commits. While replication works,
# only the commits in flight can be lost.
storage-hangs:
  like: stonith
  set:
    fencing: storage
    invariants: [noUnboundedSlot]
    hunt:
      faults: [{pause: [pg1.patroni, pg2.patroni, pg3.patroni]}, switchover]
      slo: [commits.lost <= 3]
  mistakes:
    lease-only:
      set: {fencing: lease}
      violates: commits.lost <= 3
      proof: [{at: 15s, pause: pg1.patroni, for: 70s}]

# One session updates a row, and another reads it.
counter:
  like: sync
  set:
    workload.transactions:
      add: {script: UPDATE pgbench_branches SET bbalance = bbalance + 1 WHERE bid = 1}
      read: {script: SELECT bbalance FROM pgbench_branches WHERE bid = 1}
    workload.clients.app.run: add
    workload.clients.reader:
      zone: c
      count: 1
      rate: 1/s
      run: read
      connect: {hosts: all, target_session_attrs: read-write}
      connect_timeout: 2s
      socket_timeout: 5s
  mistakes:
    # The mistake is the expectation: crash recovery reveals a commit that no standby has.
    read-after-crash-then-lost:
      set: {invariants: [monotonicReads]}
      violates: monotonicReads
      proof: [{at: 30s, partition: [[pg1], [pg2, pg3]], for: 90s}, {at: 34s, crash: pg1.backend}]

counter-without-restarts:
  like: counter
  set:
    invariants: [noSplitBrain, eventuallyWritable, monotonicReads]
    hunt.except: [crash, restart, power_off, zone_outage]
  mistakes:
    read-after-cancel-then-lost:
      set: {workload.clients.app.query_timeout: 2s}
      violates: monotonicReads
      proof: [{at: 30s, partition: [[pg1], [pg2, pg3]], for: 90s}]
