/**
 * P3.1, P3.2 and P3.3: what a synchronous standby adds to a commit: the way (Bailis et al., Highly
 * Available Transactions, PVLDB 7(3), 2013, table 1: round trips between regions of EC2), the queue
 * of replay (D. Fomin, syncrep), and nothing to the throughput (S. Kozlovski,
 * pg-queue-pubsub-benchmark, 2025).
 */
import { describe, expect, test } from 'vitest';
import { metric, play } from './run.ts';

/** From California, in milliseconds. */
const ROUND_TRIPS = {
  oregon: 22.5,
  virginia: 84.5,
  tokyo: 143.7,
  ireland: 169.8,
  paulo: 185.9,
  singapore: 186.9,
};
const FSYNC = 1;

/** Those between the others do not matter: nobody is there but standbys. */
function roundTrips(): Record<string, string> {
  const rtt: Record<string, string> = { 'same-zone': '0ms' };
  const places = Object.entries(ROUND_TRIPS);
  for (const [i, [name, milliseconds]] of places.entries()) {
    rtt[`california~${name}`] = `${milliseconds}ms`;
    for (const [other] of places.slice(i + 1)) rtt[`${name}~${other}`] = '100ms';
  }
  return rtt;
}

/** The mean of a commit in California, in milliseconds, with a standby in each of the others. */
function commit(names: string, level: string): number {
  const places = Object.entries(ROUND_TRIPS);
  const result = play(
    JSON.stringify({
      warmup: '1s',
      duration: '3s',
      network: {
        zones: Object.fromEntries(
          ['california', ...places.map(([name]) => name)].map((z) => [z, z]),
        ),
        rtt: roundTrips(),
      },
      hardware: { db: { cores: 4, memory: '8GB', disk: { kind: 'nvme', fsync: `${FSYNC}ms` } } },
      postgresql: { synchronous_commit: level },
      servers: {
        main: {
          ...{ zone: 'california', hardware: 'db' },
          postgresql: { synchronous_standby_names: names },
        },
        ...Object.fromEntries(
          places.map(([name]) => [name, { zone: name, hardware: 'db', standby_of: 'main' }]),
        ),
      },
      workload: {
        pgbench: { scale: 1 },
        transactions: { write: { builtin: 'simple-update' } },
        clients: {
          c: { zone: 'california', count: 1, think: '20ms', run: 'write', connect: 'main' },
        },
      },
    }),
  );
  return metric(result, 'latency.write.p50') * 1000;
}

describe('P3.1: the round trip is the least that a synchronous commit takes', () => {
  const alone = commit('', 'on');
  const places = Object.keys(ROUND_TRIPS);

  test.each(Object.entries(ROUND_TRIPS))('%s, %d ms', (name, rtt) => {
    const added = commit(`FIRST 1 (${name})`, 'on') - alone;
    expect(added).toBeGreaterThan(rtt + FSYNC);
    expect(added, 'and a fsync there, and little else').toBeLessThan(rtt + FSYNC + 0.3);
  });

  test('for remote_write there is no fsync to wait for', () => {
    const added = commit('FIRST 1 (oregon)', 'remote_write') - alone;
    expect(added).toBeGreaterThan(ROUND_TRIPS.oregon);
    expect(added).toBeLessThan(ROUND_TRIPS.oregon + 0.3);
  });

  test.each([1, 2, 3, 4, 5, 6])('ANY %d of six: as long as the way to that one', (k) => {
    const added = commit(`ANY ${k} (${places.join(', ')})`, 'on') - alone;
    const kth = Object.values(ROUND_TRIPS).sort((a, b) => a - b)[k - 1]!;
    expect(Math.abs(added - kth - FSYNC)).toBeLessThan(0.3);
  });
});

/**
 * Published is the time from a message's writing to its reading: 8.76 ms, and 8.89 with the
 * standby. 0.13 ms are less than the way to any other zone and back, which a commit cannot be
 * spared; the two runs differ in wal_sync_method and wal_compression as well, and the writes of the
 * second were the faster ones. Missed: here nothing else differs, and the writer waits for the way.
 */
describe('P3.3: a synchronous standby in another zone, at a given rate', () => {
  const queue = (names: string) =>
    play(`
warmup: 1s
duration: 3s
network:
  zones: {a: us-east-1, b: us-east-1}
  rtt: {same-zone: 0.2ms, same-region: {median: 0.7ms, p99: 3ms}}
hardware: {db: {cores: 4, memory: 8GB, disk: {kind: gp3, iops: 9000}}}
servers:
  pg1: {zone: a, hardware: db, postgresql: {synchronous_standby_names: "${names}"}}
  pg2: {zone: b, hardware: db, standby_of: pg1}
workload:
  pgbench: {scale: 10}
  transactions: {publish: {builtin: simple-update}}
  clients: {writers: {zone: a, count: 50, rate: 500/s, run: publish, connect: pg1}}
`);

  test('the same throughput; the median waits for the way, the tail for more', () => {
    const single = queue('');
    const three = queue('FIRST 1 (pg2)');
    const ratio = metric(three, 'throughput.tps') / metric(single, 'throughput.tps');
    expect(Math.abs(ratio - 1)).toBeLessThan(0.02);
    const added = (name: string) => 1000 * (metric(three, name) - metric(single, name));
    const ofDisk = metric(single, 'latency.p50') * 1000; // one fsync and little else
    expect(added('latency.p50')).toBeGreaterThan(0.7);
    expect(added('latency.p50')).toBeLessThan(0.7 + ofDisk);
    expect(added('latency.p99')).toBeGreaterThan(1.5 * added('latency.p50'));
  });
});

/**
 * P3.2: replay is one process, and a commit that waits for it waits for all that came with it:
 * what arrives during an fsync of the standby is the next one's, and whoever is released together
 * writes together again. So N writers wait for N commits' replay, though there are 25 ms of work
 * between. Each has to write much for that: pages scattered over a table, of which WAL has
 * images. Calibrated are that work and, from the row of 128 writers, the replay of a commit; the
 * rows between are predicted.
 */
describe('P3.2: commits that wait for replay queue for one process', () => {
  const REPLAY_PER_BYTE = 14.5;
  const WORK = 22;
  const PUBLISHED = [
    [1, 26.5],
    [4, 30.8],
    [16, 42.4],
    [64, 95.6],
    [128, 165.8],
  ] as const;
  const ROWS = [0, 1, 2, 3, 4];
  const lines = (line: (row: number) => string) => ROWS.map(line).join('\n      ');

  function latency(clients: number, level: string): number {
    const result = play(`
warmup: 400ms
duration: 1200ms
network: {zones: {a: us-east-1}, rtt: {same-zone: 0.2ms}}
hardware:
  db:
    cores: 16
    memory: 16GB
    disk: {kind: nvme, fsync: 0.3ms}
    profile:
      disk: {stream: 1000MB/s}
      costs: {replay_record: 0, replay_new_page: 0, replay_per_byte: ${REPLAY_PER_BYTE}}
postgresql: {synchronous_commit: ${level}, max_connections: 200, shared_buffers: 1GB}
servers:
  pg1: {zone: a, hardware: db, postgresql: {synchronous_standby_names: pg2}}
  pg2: {zone: a, hardware: db, standby_of: pg1}
workload:
  pgbench: {scale: 50}
  transactions:
    write: |
      ${lines((row) => `\\set r${row} random(1, 5000000)`)}
      BEGIN;
      ${lines((row) => `UPDATE pgbench_accounts SET abalance = 1 WHERE aid = :r${row};`)}
      \\sleep ${WORK} ms
      COMMIT;
  clients: {c: {zone: a, count: ${clients}, run: write, connect: pg1}}
`);
    return metric(result, 'latency.mean') * 1000;
  }

  test.each(PUBLISHED)('%d writers within 5 % of what was published, %d ms', (clients, took) => {
    expect(Math.abs(latency(clients, 'remote_apply') / took - 1)).toBeLessThan(0.05);
  });

  test('who waits for the standby to write hardly notices the others', () => {
    expect(latency(64, 'remote_write'), 'published: 35.5').toBeLessThan(1.5 * 25);
  });
});
