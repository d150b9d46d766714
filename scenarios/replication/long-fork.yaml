name: long-fork
title: Readers of two servers disagree about what happened first, without any fault
lesson: |
  The primary shows a commit when its transaction leaves the ProcArray, which for a synchronous one
  is after the standby's answer. A standby shows commits in the order of their records in WAL. When
  a transaction that waits has its record before that of one that does not, a reader on the primary
  sees the second without the first, and a reader on the standby the first without the second. No
  order of the two explains both: snapshot isolation is broken (Long Fork), on a healthy cluster.
  It takes commits that overlap: of 1,800 reads beside 400 writes a second six disagree with
  somebody, with a tenth of the writes none. Nor is there any if one session writes them all, or if
  all read on the primary. Where every commit waits, as in Jepsen's test of RDS, it is rare: of two
  whom the standby releases, the first has to find his core taken for long, as by a new backend.
seed: 34
duration: 3s

network:
  zones: {a: us-east-1, b: us-east-1}
  rtt: {same-zone: 0.2ms, same-region: 1ms}
hardware:
  db: {cores: 4, memory: 16GB, disk: {kind: nvme, fsync: 0.5ms}}
postgresql: {synchronous_standby_names: standby}
servers:
  main: {zone: a, hardware: db}
  standby: {zone: b, hardware: db, standby_of: main}

workload:
  pgbench: {scale: 1}
  transactions:
    patient: |
      \set row random(1, 4)
      UPDATE pgbench_tellers SET tbalance = tbalance + 1 WHERE tid = :row;
    hasty: |
      \set row random(1, 4)
      BEGIN;
      SET LOCAL synchronous_commit = local;
      UPDATE pgbench_tellers SET tbalance = tbalance + 1 WHERE tid = :row;
      COMMIT;
    read: |
      BEGIN ISOLATION LEVEL REPEATABLE READ;
      SELECT tbalance FROM pgbench_tellers WHERE tid = 1;
      SELECT tbalance FROM pgbench_tellers WHERE tid = 2;
      SELECT tbalance FROM pgbench_tellers WHERE tid = 3;
      SELECT tbalance FROM pgbench_tellers WHERE tid = 4;
      COMMIT;
  clients:
    writers: {zone: a, count: 16, rate: 400/s, run: {patient: 1, hasty: 1}, connect: main}
    near: {zone: a, count: 8, rate: 300/s, run: read, connect: main}
    far: {zone: b, count: 8, rate: 300/s, run: read, connect: standby}

observe:
  - commits.acknowledged > 1000
  - clients.far.throughput.tps > 250
expect:
  - anomalies.long_fork > 3
  - anomalies.lost_update == 0

variants:
  primary-only:
    title: All read on the primary
    set: {workload.clients.far.connect: main}
    expect: [anomalies.long_fork == 0, anomalies.G_nonadjacent == 0, anomalies.stale_read == 0]
  one-writer:
    title: As many writes, one after the other
    set: {workload.clients.writers.count: 1}
    expect: [anomalies.long_fork == 0]
  fewer-writes:
    title: A tenth of the writes
    set: {workload.clients.writers.rate: 40/s}
    observe: [commits.acknowledged > 90]
    expect: [anomalies.long_fork == 0]
  all-wait:
    title: Every commit waits for the standby, while new backends start on the primary's two cores
    set:
      duration: 15s
      hardware.db.cores: 2
      hardware.db.profile.processor.scheduler: eevdf
      workload.clients.writers.run: patient
      workload.clients.near.connection: per-transaction
    observe: [commits.acknowledged > 5000, servers.main.cpu.utilization > 0.5]
    expect: [anomalies.long_fork > 0]

claims:
  - id: C34
    says: Reads from a healthy replica show orders that are impossible
    source: https://jepsen.io/analyses/amazon-rds-for-postgresql-17.4
    expect: [anomalies.long_fork > 0]
  - id: C34-all-wait
    says: They do so too where no commit is told before the standby has it
    source: https://jepsen.io/analyses/amazon-rds-for-postgresql-17.4
    variant: all-wait
    expect: [anomalies.long_fork > 0]
  - id: C34-primary
    says: They do not if all read on the primary
    source: https://jepsen.io/analyses/amazon-rds-for-postgresql-17.4
    variant: primary-only
    expect: [anomalies.long_fork == 0]
