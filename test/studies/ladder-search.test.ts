/** The logic of the ladder, on servers that serve 100 reads a second each. */
import { describe, expect, test } from 'vitest';
import { tableUses } from '../../src/studies/baseline/table-use.ts';
import { ladderAtPeak } from '../../src/studies/ladder/at-peak.ts';
import { partition } from '../../src/studies/ladder/partition.ts';
import { loaded, stubSimulator } from './size-stub.ts';

/**
 * The standbys share the reads. Tuned servers have `tuned` times the latency, and `noise` gives a
 * further factor for a run and its seed.
 */
function ladderAt(rate, tuned = 1, { set = [], noise = (_run, _seed) => 1 } = {}) {
  const text = `
duration: 10s
hardware: {db: {cores: 1, memory: 4GB, price: 100}}
servers: {pg1: {}}
workload: {clients: {app: {count: 8, rate: ${rate}/s, run: select-only}}}
slo: [latency.p99 < 52ms]`;
  const run = loaded(text, set);
  const buffersOf = ({ scenario }) => scenario.servers.get('pg1').settings.shared_buffers;
  const factor = (each, seed) => (buffersOf(each) > buffersOf(run) ? tuned : 1) * noise(each, seed);
  const simulatorFor = ({ scenario: { servers } }) => {
    const standbys = [...servers.values()].filter(({ standbyOf }) => standbyOf !== null);
    const demands = { app: 0.01 / Math.max(1, standbys.length) };
    return stubSimulator({ demands, factor }).simulator;
  };
  const simulate = async (requests) =>
    (await Promise.all(requests.map((each) => simulatorFor(each.run).simulate([each])))).flat();
  return ladderAtPeak(run, { ...simulatorFor(run), simulate });
}

const rungOf = ({ rungs }, name) => rungs.find(({ step }) => step === name);

test('a step that suffices ends the walk', async () => {
  const ladder = await ladderAt(85, 0.5);
  expect(ladder.first).toBe('tune');
  expect(new Set(ladder.rungs.slice(1).map(({ status }) => status))).toEqual(
    new Set(['not needed']),
  );
});

test.each([
  [150, 2],
  [300, 4],
  [700, 8],
])('%d reads a second get the fewest standbys that suffice: %d', async (rate, standbys) => {
  const ladder = await ladderAt(rate);
  expect([ladder.first, rungOf(ladder, 'tune').status]).toEqual(['replicate', 'does not help']);
  expect(rungOf(ladder, 'replicate').outcome.servers).toBe(1 + standbys);
});

test.each([
  [150, []],
  [176, ['tune']],
])('at %d/s, the answer keeps only the earlier steps that it needs: %j', async (rate, kept) => {
  const ladder = await ladderAt(rate, 0.5, { set: ['slo=[latency.p99 < 30ms]'] });
  expect(rungOf(ladder, 'tune').status).toBe('helps');
  expect(rungOf(ladder, 'replicate')).toMatchObject({ buildsOn: kept, outcome: { servers: 3 } });
  expect('postgresql.shared_buffers' in ladder.changes).toBe(kept.length > 0);
});

test('no step suffices beyond the most standbys, which still help', async () => {
  const ladder = await ladderAt(2000);
  expect(ladder).toMatchObject({ first: null, changes: null });
  expect(rungOf(ladder, 'replicate')).toMatchObject({ status: 'helps', outcome: { servers: 9 } });
});

test('a saturated server does not suffice, although it meets the limit', async () => {
  const ladder = await ladderAt(95, 1, { set: ['slo=[latency.p99 < 1s]'] });
  expect(ladder.today).toMatchObject({ slo: [{ holds: true }], suffices: false });
  expect(ladder.first).toBe('replicate');
});

// At 78/s the latency is 47 ms, and the limit 52 ms.
test.each([
  ['pass', [1, 1.2, 1.2], false],
  ['miss', [1.2, 1, 1], true],
])('most seeds overrule a close %s', async (_, factors, suffices) => {
  const ladder = await ladderAt(78, 1, { noise: (_run, seed) => factors[seed - 1] });
  expect(ladder.today.suffices).toBe(suffices);
});

test('a job counts although it starts after the end of the scenario', async () => {
  const set = ['workload.clients.job={at: 1h, run: select-only}'];
  const noise = ({ scenario: { workload, duration } }) =>
    workload.clients.get('job').job?.times.some((at) => at < duration) ? 100 : 1;
  expect((await ladderAt(10, 1, { set, noise })).today.suffices).toBe(false);
});

describe('with made-up plans', () => {
  /** Each table has a transaction of the same name, which scans it for one `id`. */
  function scenarioOf(tables, clients) {
    const byName = (valueFor) => new Map(tables.map((each) => [each.name, valueFor(each)]));
    const statements = tables.map(({ name, cost = 1 }) => ({
      generic: {
        ...{ 'Node Type': 'Seq Scan', 'Relation Name': name, Schema: 'public', Alias: name },
        ...{ 'Total Cost': cost, Filter: `(${name}.id = 1)` },
      },
    }));
    const common = { schema: 'public', parent: null, columns: [{ name: 'id' }], indexes: [] };
    const catalog = { tables: tables.map(({ name, kind = 'r' }) => ({ ...common, name, kind })) };
    const scan = (name) => `SELECT * FROM ${name} WHERE id = 1;`;
    const workload = {
      schema: tables.map(({ name }) => `CREATE TABLE ${name} (id int);`).join('\n'),
      statistics: byName(({ rows }) => ({ rows })),
      transactions: byName(({ name }) => ({ kind: 'script', name, script: scan(name) })),
      clients: new Map(Object.entries(clients)),
      plans: { catalog, facts: {}, statements },
    };
    return { workload };
  }

  const mix = (weights) =>
    Object.entries(weights).map(([transaction, weight]) => ({ transaction, weight }));

  test('a table weighs its scans a second times their cost, over all client groups', () => {
    const tables = [{ name: 'idle' }, { name: 'users', cost: 2 }, { name: 'orders', cost: 10 }];
    const scenario = scenarioOf(tables, {
      app: { rate: 100, count: 8, run: mix({ users: 3, orders: 1 }) },
      closedLoop: { rate: null, count: 5, run: mix({ orders: 7 }) },
    });
    expect(tableUses(scenario).map(({ name, weight }) => [name, weight])).toEqual([
      ['orders', (25 + 5) * 10],
      ['users', 75 * 2],
      ['idle', 0],
    ]);
  });

  const proposalsFor = (orders, scanned = 'orders') => {
    const tables = [
      { name: 'orders', rows: 100_000, ...orders },
      { name: 'users', rows: 10 },
    ];
    const scenario = scenarioOf(tables, { app: { rate: 1, run: mix({ [scanned]: 1 }) } });
    return partition.propose({ scenario, values: {} });
  };

  test('a table of 100,000 rows is partitioned by the column of its scans', () => {
    expect(proposalsFor({})).toMatchObject([
      [{ summary: 'orders by id, 16 partitions' }, { summary: 'orders by id, 64 partitions' }],
    ]);
  });

  test.each([
    ['smaller', { rows: 99_999 }, 'orders'],
    ['partitioned already', { kind: 'p' }, 'orders'],
    ['not in use', {}, 'users'],
  ])('a table that is %s is left alone', (_, orders, scanned) => {
    expect(proposalsFor(orders, scanned)).toMatch(/^no unpartitioned table in use/);
  });
});
