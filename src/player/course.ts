/** The lessons of the course. test/player/course.slow.test.ts simulates each answer. */
import type { Lesson } from './protocol.ts';

const LOST = { label: 'acknowledged commits lost', metric: 'commits.lost' };
const DOWNTIME = { label: 'write downtime (RTO)', metric: 'outage.write' };
const WRITE_LATENCY = { label: 'median write latency', metric: 'latency.write.p50' };
const FAILOVERS = { label: 'failovers', metric: 'failover.count' };

export const LESSONS: readonly Lesson[] = [
  {
    id: 'durability',
    title: 'Durability levels',
    scenario: 'durability-levels',
    setup:
      'An application writes 80 times a second. After 10 s the primary loses power, then boots ' +
      'and recovers from its WAL. One side runs with synchronous_commit = off, the other with ' +
      'local.',
    question: 'After the restart, are all commits that the clients saw succeed still there?',
    choices: [
      'Yes on both sides: crash recovery replays the WAL',
      'With off the last few are gone; with local all are there',
      'Both sides lose some, because neither waits for the standby',
    ],
    answer: 1,
    sides: [
      { variant: 'base', label: 'synchronous_commit = off' },
      { variant: 'local', label: 'synchronous_commit = local' },
    ],
    watch:
      "Before 10 s, watch the end of the primary's WAL bar. Its pale part is not yet on disk, " +
      'and a power failure erases it.',
    figures: [LOST, WRITE_LATENCY],
    explanation:
      'Recovery can replay only the WAL that reached the disk. With off, the client is told ' +
      'before the WAL writer flushes its commit. With local, it waits for that flush, which is ' +
      'enough as long as the same server comes back. Commits count as at risk until the standby ' +
      'has them too.',
    experiment: {
      side: 1,
      path: 'postgresql.synchronous_commit',
      value: 'on',
      prompt: 'Wait for the standby too, which is 12 ms away. What does each write cost now?',
    },
  },
  {
    id: 'async-failover',
    title: 'Data loss in a failover',
    scenario: 'failover-loss',
    setup:
      "At 18 s the primary's zone, which also holds the application, loses its uplink. At 20 s " +
      'the primary loses power, and Patroni promotes the standby. Every commit was flushed to ' +
      "the primary's disk before it was acknowledged.",
    question: 'With asynchronous replication, what becomes of the commits of those two seconds?',
    choices: [
      'They are safe, because they were flushed',
      'They fail, so the application knows to retry them',
      'They are acknowledged, and then lost',
    ],
    answer: 2,
    sides: [
      { variant: 'base', label: 'Asynchronous' },
      { variant: 'sync', label: 'Synchronous' },
    ],
    watch: "From 18 s, watch the primary's WAL position move away from the standby's.",
    figures: [LOST, WRITE_LATENCY, DOWNTIME],
    explanation:
      'The new primary has only the WAL that it received. An asynchronous primary keeps ' +
      'acknowledging commits while it is cut off. A synchronous one makes them wait, so no ' +
      'commit is acknowledged before the standby has it. Every write pays a round trip for ' +
      'that. After the failover no standby is left, so new commits are at risk on both sides.',
    experiment: {
      side: 0,
      path: 'faults.1.at',
      value: '18.2s',
      prompt: 'Let the power fail only 0.2 s after the uplink. How many commits are lost now?',
    },
  },
  {
    id: 'recovery-conflicts',
    title: 'Recovery conflicts',
    scenario: 'feedback-on',
    setup:
      'At 5 s an analyst starts a 25 s read-only report on the standby, while the primary keeps ' +
      'updating rows. max_standby_streaming_delay is 5 s.',
    question: 'Without hot_standby_feedback, what happens to the report?',
    choices: [
      'Replay waits for it for a while, and then cancels it',
      'It finishes, because readers never conflict with writers',
      'It finishes, but the updates on the primary wait for it',
    ],
    answer: 0,
    sides: [
      { variant: 'off', label: 'hot_standby_feedback = off' },
      { variant: 'base', label: 'hot_standby_feedback = on' },
    ],
    watch: "From 5 s, watch the standby's replay position and the primary's xmin horizon.",
    figures: [
      { label: 'reports cancelled', metric: 'servers.pg2.conflicts.snapshot' },
      { label: 'max replay lag', metric: 'servers.pg2.replication.replay_lag.max' },
      {
        label: 'most dead rows on the primary',
        metric: 'servers.pg1.tables.events.dead_tuples.max',
      },
    ],
    explanation:
      "The primary removes row versions that the report's snapshot still needs. Replaying that " +
      'removal must wait for the report or cancel it. With feedback the primary keeps those ' +
      'versions instead, so the cost moves there as dead rows.',
    experiment: {
      side: 0,
      path: 'servers.pg2.postgresql.max_standby_streaming_delay',
      value: '-1',
      prompt: 'Let replay wait without a limit. The report finishes, but what happens to the lag?',
    },
  },
  {
    id: 'bloat',
    title: 'Bloat',
    scenario: 'idle-in-transaction',
    setup:
      'An application updates a table of ten rows 400 times a second. At 5 s another session ' +
      'updates one row of a different table, and then sits idle in its transaction for 20 s.',
    question: 'Without a timeout, how many dead row versions pile up in the ten-row table?',
    choices: [
      'Few: the idle session never touched that table',
      'Thousands: one for each update while the session is idle',
      'None: the updates wait until the session commits',
    ],
    answer: 1,
    sides: [
      { variant: 'base', label: 'No timeout' },
      { variant: 'timeout', label: 'Idle transactions end after 2 s' },
    ],
    watch: 'From 5 s, watch how long xmin is held, and the number of dead tuples.',
    figures: [
      { label: 'most dead rows', metric: 'servers.main.tables.pgbench_tellers.dead_tuples.max' },
      { label: 'oldest xmin horizon', metric: 'servers.main.xmin_horizon.age.max' },
    ],
    explanation:
      'The xmin horizon is shared by all tables of a database. While one transaction stays ' +
      'open, neither pruning nor vacuum may remove a row version that died after it began. ' +
      'idle_in_transaction_session_timeout ends the session and lets the horizon advance.',
    experiment: {
      side: 0,
      path: 'postgresql.autovacuum_naptime',
      value: '1s',
      prompt: 'Start autovacuum every second. Does that remove the dead rows any sooner?',
    },
  },
  {
    id: 'split-brain',
    title: 'Split brain and fencing',
    scenario: 'split-brain',
    setup:
      "At 20 s a network partition cuts off the primary's zone, with some of the clients. The " +
      'other two zones hold the majority of etcd, and promote a standby.',
    question: 'If nothing stops the old primary, does the etcd majority prevent two primaries?',
    choices: [
      'Yes: only one server can hold the leader key',
      'Yes: Postgres stops accepting writes when it loses its standbys',
      'No: both servers accept writes',
    ],
    answer: 2,
    sides: [
      { variant: 'base', label: 'No fencing' },
      { variant: 'lease', label: 'Patroni demotes the old primary' },
    ],
    watch: 'From 20 s, watch the lease run out, and what the old primary does before it has.',
    figures: [
      { label: 'time with two primaries', metric: 'split_brain.duration' },
      LOST,
      FAILOVERS,
    ],
    explanation:
      'A majority decides who should be primary, but Postgres knows nothing of the leader key. ' +
      'Something must stop the old primary before the lease ends. Patroni does so when it cannot ' +
      'renew the key. Commits made between the partition and that demotion are still lost.',
    experiment: {
      side: 1,
      path: 'patroni.synchronous_mode',
      value: 'true',
      prompt: 'Add synchronous replication to the fencing. Are any commits still lost?',
    },
  },
  {
    id: 'quorums',
    title: 'Quorums',
    scenario: 'quorum-table',
    setup:
      'One cluster has three etcd members, one in each zone. The other has a fourth member, in ' +
      'zone a. At 30 s zone a fails, and the primary with it.',
    question: 'Which cluster fails over to the standby?',
    choices: [
      'Only the one with three members',
      'Only the one with four members',
      'Both, because each has two members left',
    ],
    answer: 0,
    sides: [
      { variant: 'base', label: '3 members' },
      { variant: 'four', label: '4 members' },
    ],
    watch: "From 30 s, watch pg1's lease run out, and whether pg2 is promoted then.",
    figures: [FAILOVERS, DOWNTIME],
    explanation:
      'etcd needs more than half of all its members. Two of three is a majority, but two of ' +
      'four is not, so no server can take the leader key and the outage lasts to the end of the ' +
      'run. A fourth member raises the quorum without tolerating another failure.',
    experiment: {
      side: 1,
      path: 'etcd.members',
      value: '[a, a, b, b, c]',
      prompt: 'Add a fifth member, in zone b. Does the cluster fail over now?',
    },
  },
  {
    id: 'checkpoints',
    title: 'Checkpoints',
    scenario: 'fpw-sawtooth',
    setup:
      'Two servers run the same 300 small transactions a second. One starts a checkpoint every ' +
      '30 s, the other every 90 s.',
    question: 'Which server writes more WAL?',
    choices: [
      'Neither: the same transactions write the same WAL',
      'The one with a checkpoint every 30 s',
      'The one with a checkpoint every 90 s',
    ],
    answer: 1,
    sides: [
      { variant: 'base', label: 'checkpoint_timeout = 30s' },
      { variant: 'longer', label: 'checkpoint_timeout = 90s' },
    ],
    watch: 'In the chart, watch the rate of WAL just after each checkpoint begins.',
    chart: 'servers.*.wal.rate',
    figures: [
      { label: 'WAL written', metric: 'servers.main.wal.bytes' },
      { label: 'full-page images', metric: 'servers.main.wal.fpi' },
      { label: 'checkpoints', metric: 'servers.main.checkpoints.timed' },
    ],
    explanation:
      'The first change to a page after a checkpoint writes the whole page to the WAL, so that ' +
      'recovery can repair a torn write. More checkpoints mean more first changes. In return, ' +
      'recovery after a crash has less WAL to replay.',
    experiment: {
      side: 0,
      path: 'postgresql.wal_compression',
      value: 'lz4',
      prompt: 'Compress the full-page images. How much WAL is left?',
    },
  },
  {
    id: 'pooling',
    title: 'Connection pooling',
    scenario: 'pool-exhaustion',
    setup:
      'PgBouncer serves about 1,000 clients with 25 server connections and 5 in reserve. Their ' +
      'queries take 20 ms. On one side, 30 of the clients start a 30 s report at 3 s, which uses ' +
      'almost no CPU.',
    question: 'What do the 30 reports do to the other 970 clients?',
    choices: [
      'Almost nothing: the reports are 3% of the clients',
      "They slow down, because the server's CPU is saturated",
      'Nearly all of them queue in PgBouncer while the server is idle',
    ],
    answer: 2,
    sides: [
      { variant: 'base', label: 'Short queries only' },
      { variant: 'slow-queries', label: 'With 30 slow reports' },
    ],
    watch: "From 3 s, watch PgBouncer's queue.",
    figures: [
      { label: 'most clients waiting', metric: 'pgbouncer.pool.waiting.max' },
      { label: 'throughput', metric: 'throughput.tps' },
      { label: 'CPU utilization', metric: 'servers.main.cpu.utilization' },
    ],
    explanation:
      'A pool works because each transaction holds a connection only briefly. Thirty slow ' +
      'queries hold all thirty connections, and every other client waits for one, however idle ' +
      'the server is. The errors at the end are clients that reached query_wait_timeout.',
    experiment: {
      side: 1,
      path: 'pgbouncer.pool.pool_per',
      value: 'client-group',
      prompt: 'Give the reports a pool of their own. Do the other clients still wait?',
    },
  },
  {
    id: 'fan-out',
    title: 'Fan-out',
    scenario: 'slowest-shard',
    setup:
      'A table is spread over four shards. On one side each query visits one shard; on the other ' +
      'each visits all four. From 5 s, the network to one shard is slow.',
    question: 'What happens to the median latency?',
    choices: [
      'It stays low on both sides, because three of four shards are fine',
      'It jumps only where queries visit all shards',
      'It jumps on both sides',
    ],
    answer: 1,
    sides: [
      { variant: 'base', label: 'One shard per query' },
      { variant: 'every-shard', label: 'All shards per query' },
    ],
    watch: 'From 5 s, compare the two sides in the chart of the median latency (p50).',
    chart: 'latency.p50',
    figures: [
      { label: 'median latency', metric: 'latency.p50' },
      { label: 'p99 latency', metric: 'latency.p99' },
    ],
    explanation:
      'A query that fans out is finished only when its slowest shard has answered. One slow ' +
      'shard therefore delays a quarter of the single-shard queries, but every query that fans ' +
      'out. The spikes in the chart are moments when most queries happened to need that shard.',
    experiment: {
      side: 1,
      path: 'servers.shard.replicas',
      value: '8',
      prompt: 'Use eight shards, so that only one in eight is slow. Does that help?',
    },
  },
  {
    id: 'separated-storage',
    title: 'Separated storage',
    scenario: 'neon-durability',
    setup:
      'At 8 s the replica stops receiving WAL from the primary. At 10 s the primary is lost for ' +
      'good, and at 11 s the replica is promoted. One cluster uses local disks. The other keeps ' +
      'its WAL on three safekeepers, as Neon does. Only the writers reconnect to the new primary.',
    question: 'Which cluster loses the commits of the last two seconds?',
    choices: [
      'Only the one with local disks',
      'Only the one with separated storage',
      'Both, because the replica never received them',
    ],
    answer: 0,
    sides: [
      { variant: 'replaced-local', label: 'Local disks' },
      { variant: 'replaced', label: 'Separated storage' },
    ],
    watch: 'From 8 s, watch where the WAL goes on each side.',
    figures: [LOST, WRITE_LATENCY],
    explanation:
      'With separated storage, a commit is acknowledged once two of three safekeepers have it, ' +
      'and a new primary starts from their WAL. Durability no longer depends on any one Postgres ' +
      'server. Every commit pays a round trip to another zone for that.',
    experiment: {
      side: 1,
      path: 'postgresql.synchronous_commit',
      value: 'off',
      prompt: 'Stop waiting for the safekeepers. Is separated storage still free of loss?',
    },
  },
];
