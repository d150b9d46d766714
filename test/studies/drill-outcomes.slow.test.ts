import { afterAll, describe, expect, test } from 'vitest';
import { load, removePlans } from '../../scripts/shared/ladder-harness.ts';
import {
  CannotStudy,
  compareDesigns,
  drill,
  loadScenario,
  localSimulator,
  simulate,
} from '../../src/index.ts';

afterAll(removePlans);

const workload = (keys, scale = 1) => `
workload:
  pgbench: {scale: ${scale}}
  clients: {app: {count: 4, ${keys}}}`;
const WRITES = 'rate: 10/s, run: simple-update';
const EITHER = 'connect: {hosts: all, target_session_attrs: read-write, connect_timeout: 2s}';

function drilled(text, ...only) {
  const [run] = loadScenario(text).runs;
  return drill(run, localSimulator(), { only, moments: 1, remedies: false });
}

async function rowOf(text, id) {
  return (await drilled(text, id)).failures[0];
}

function full(text, duration, ...faults) {
  const set = [`duration=${duration}`, `faults=${JSON.stringify(faults)}`];
  return simulate(loadScenario(text, { set }).runs[0]);
}

test('a primary that nothing fences loses commits until a person acts', async () => {
  const text = `servers: {one: {}, two: {standby_of: one}}
repmgr: {failover: automatic}
drill: {response: 1min, rates: {partition: {lasts: 9min}, crash: {lasts: 1min}}}
${workload(`${WRITES}, ${EITHER}`)}`;
  const row = await rowOf(text, 'partition:one');
  const { metrics } = full(text, '550s', { at: '10s', partition: [['one'], ['two']] });
  expect(row.lostCommits.typical / metrics['commits.lost']).toBeCloseTo(1, 0.7);
  expect(row).toMatchObject({ hasSplitBrain: true, needsPerson: true });
});

test.each([
  ['off', true],
  ['on', false],
])('with synchronous_mode %s, a lost disk can lose commits: %s', async (mode, canLose) => {
  const text = `servers: {one: {}, two: {standby_of: one}}
patroni: {synchronous_mode: ${mode}}
${workload(`${WRITES}, ${EITHER}`)}`;
  const row = await rowOf(text, 'disk-loss:one');
  expect(row.lossShare > 0 || row.canLoseCommits === true).toBe(canLose);
});

test('a crash late in a checkpoint cycle is within the estimate', async () => {
  const text = `hardware: {db: {disk: {kind: gp3, iops: 400}}}
servers: {one: {hardware: db}}
postgresql: {checkpoint_timeout: 30s}
${workload('rate: 100/s, run: simple-update', 20)}`;
  const { writes } = await rowOf(text, 'backend-crash:one');
  const real = full(text, '115s', { at: '85s', crash: 'one.backend' }).metrics['outage.write'];
  expect(real).toBeGreaterThan(writes.least);
  expect(real).toBeLessThan(writes.worst);
});

test('a full disk stops the writes, although a few find space in a page', async () => {
  const mix = 'rate: 20/s, run: {simple-update: 1, select-only: 1}';
  const text = `servers: {one: {}}${workload(mix)}`;
  const row = await rowOf(text, 'disk-full:one');
  expect(row).toMatchObject({ recovery: 'person', isPartial: false, reads: { worst: 0 } });
});

test('a second failure ends when both hosts are back', async () => {
  const text = `servers: {one: {}, two: {standby_of: one}}
${workload('rate: 10/s, run: select-only, connect: two')}`;
  expect((await rowOf(text, 'host:two+one')).recovery).toBe('waits');
});

describe('several clusters', () => {
  const shards = `shards: {by: hash, key: aid, count: 20, servers: [shard]}`;

  test('a lost disk loses only the commits of its shard', async () => {
    const text = `servers: {shard: {replicas: 4}}\n${shards}\nbackup: {}${workload(WRITES, 4)}`;
    const { failures } = await drilled(text, 'disk-loss', 'total-loss');
    const of = (kind) => failures.find((row) => row.kind === kind);
    const share = of('disk-loss').lostCommits.worst / of('total-loss').lostCommits.worst;
    expect(share).toBeCloseTo(1 / 4, 1);
    expect(of('disk-loss').isPartial).toBe(true);
  });

  test('the downtime of one shard shows, although the others answer', async () => {
    const text = `servers: {shard: {replicas: 2}, spare: {replicas: 2, standby_of: shard}}
${shards}
patroni: {ttl: 20, loop_wait: 2, retry_timeout: 3}
etcd: {}
${workload('rate: 20/s, run: {simple-update: 1, select-only: 1}, socket_timeout: 1s', 2)}`;
    const { writes, reads } = await rowOf(text, 'host:shard-1');
    // The leader key outlives its host by at least ttl - loop_wait.
    expect(Math.min(writes.least, reads.least)).toBeGreaterThan(18);
  });
});

test('a copy of the backups shortens the loss of a region', async () => {
  const text = (keys) => `servers: {one: {}}\nbackup: {${keys}}${workload(WRITES)}`;
  const kept = await rowOf(text(''), 'region');
  const copied = text('copy_to: eu-west-1, copy_lag: 0s');
  const { failures } = await drilled(copied, 'region', 'total-loss');
  expect(kept).toMatchObject({ recovery: 'waits', lossShare: 0 });
  const [first, second] = failures.map((row) => [row.recovery, row.writes, row.lostCommits]);
  expect(first).toEqual(second);
});

test("Neon leaves a failed zone within its manual's ten minutes, with a warning", async () => {
  const text = `design: neon\nservers: {one: {}}${workload(WRITES)}`;
  const { failures, warnings } = await drilled(text, 'zone:a');
  expect(failures[0].recovery).toBe('automatic');
  expect(failures[0].writes.worst).toBeLessThan(600);
  expect(warnings.join()).toContain('zone:a is assumed');
});

test('a requirement with no failure to judge is undecided', async () => {
  const text = `servers: {one: {}}\ndrill: {rto: 1s, disaster: {rto: 1s}}${workload(WRITES)}`;
  const { requirements } = await drilled(text, 'total-loss');
  expect(requirements.map(({ verdict }) => verdict)).toEqual(['undecided', 'failed']);
});

describe('no writer is replaced by a safer one', () => {
  const relaxed = (sleep) => `design: patroni-sync
drill: {rpo: 0}
workload:
  pgbench: {scale: 1}
  transactions:
    load: |
      \\set aid random(1, 100000)
      BEGIN;
      SET LOCAL synchronous_commit = off;
      UPDATE pgbench_accounts SET abalance = abalance + 1 WHERE aid = :aid;
      \\sleep ${sleep} ms
      COMMIT;
  clients:
    app: {count: 4, ${WRITES}}
    batch: {count: 2, rate: 0.1/s, run: {load: 1, simple-update: 9}}`;

  test.each([
    [1, 'failed'],
    [300, 'failed'],
    [3000, 'undecided'],
  ])('a transaction of %d ms that turns synchronous_commit off: rpo is %s', async (ms, verdict) => {
    expect((await drilled(relaxed(ms), 'host:pg1')).requirements[0].verdict).toBe(verdict);
  });

  test('a nightly load that begins with TRUNCATE is a writer', async () => {
    const text = `design: single
drill: {rto: 60s}
workload:
  schema: CREATE TABLE staging (id bigint, n int);
  statistics: {staging: {rows: 2000}}
  transactions:
    load: |
      BEGIN;
      TRUNCATE staging;
      COPY staging (id, n) FROM STDIN ROWS 2000;
      COMMIT;
    ping: SELECT 1;
  clients:
    web: {count: 2, rate: 10/s, run: ping}
    etl: {count: 1, at: '02:00', run: load}`;
    await expect(drilled(text, 'disk-full:pg1'), 'without plans').rejects.toThrow(CannotStudy);
    const { run, simulator } = await load(text);
    const options = { only: ['disk-full:pg1'], moments: 1, remedies: false };
    expect((await drill(run, simulator, options)).requirements[0].verdict).toBe('failed');
  });
});

test('the reads of a group that also writes are judged under its own name', async () => {
  const slo = 'slo: [clients.app.outage.read < 5s, clients.app.outage.read < 120s]';
  const mix = 'rate: 20/s, run: {select-only: 4, simple-update: 1}';
  const [run] = loadScenario(`design: single\n${slo}${workload(mix)}`).runs;
  const options = { designs: ['aurora'], availability: false };
  const [{ checks }] = (await compareDesigns(run, localSimulator(), options)).designs;
  expect(checks.map(({ holds, undecided }) => undecided ?? holds)).toEqual([false, true]);
});
