/** The logic of the ladder, on servers that serve 100 reads a second each. */
import { describe, expect, test } from 'vitest';
import { tableUses } from '../../src/studies/baseline/table-use.ts';
import { walkLadder } from '../../src/studies/ladder/ladder.ts';
import { partition } from '../../src/studies/ladder/partition.ts';
import { loaded, stubSimulator } from './size-stub.ts';

/** The standbys share the reads. Tuned servers have `tuned` times the latency. */
function ladderAt(rate, tuned = 1) {
  const run = loaded(`
duration: 10s
hardware: {db: {cores: 1, memory: 4GB, price: 100}}
servers: {pg1: {}}
workload: {clients: {app: {count: 8, rate: ${rate}/s, run: select-only}}}
slo: [latency.p99 < 52ms]`);
  const buffersOf = ({ scenario }) => scenario.servers.get('pg1').settings.shared_buffers;
  const factor = (each) => (buffersOf(each) > buffersOf(run) ? tuned : 1);
  const simulatorFor = ({ scenario: { servers } }) => {
    const standbys = [...servers.values()].filter(({ standbyOf }) => standbyOf !== null);
    const demands = { app: 0.01 / Math.max(1, standbys.length) };
    return stubSimulator({ demands, factor }).simulator;
  };
  const simulate = ([request]) => simulatorFor(request.run).simulate([request]);
  return walkLadder(run, { ...simulatorFor(run), simulate }, 1);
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
  [190, ['tune']],
])('at %d/s, the answer keeps only the earlier steps that it needs: %j', async (rate, kept) => {
  const ladder = await ladderAt(rate, 0.5);
  expect(rungOf(ladder, 'tune').status).toBe('helps');
  expect(rungOf(ladder, 'replicate')).toMatchObject({ buildsOn: kept, outcome: { servers: 3 } });
  expect('postgresql.shared_buffers' in ladder.changes).toBe(kept.length > 0);
});

test('no step suffices beyond the most standbys, which still help', async () => {
  const ladder = await ladderAt(2000);
  expect(ladder).toMatchObject({ first: null, changes: null });
  expect(rungOf(ladder, 'replicate')).toMatchObject({ status: 'helps', outcome: { servers: 9 } });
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
