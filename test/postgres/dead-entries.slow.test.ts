/**
 * Expected buffers are from EXPLAIN (ANALYZE, BUFFERS) on PostgreSQL 15.18 and 18, which agree: a
 * table of 20,000 jobs from which the first 6,000 were deleted.
 */
import { expect, test } from 'vitest';
import { plannedMetrics } from '../helpers/planned-metrics.ts';
import { planningServer } from '../helpers/planning-server.ts';

const server = planningServer();

const SCANS = {
  claim:
    'DELETE FROM jobs WHERE id = (SELECT id FROM jobs ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED);',
  first: 'SELECT * FROM jobs ORDER BY id LIMIT 1;',
  least: 'SELECT min(id) FROM jobs;',
  greatest: 'SELECT max(id) FROM jobs;',
  any: 'SELECT * FROM jobs LIMIT 1;',
};

const OTHERS = {
  oldest: 'DELETE FROM jobs WHERE id BETWEEN 1 AND 6000;',
  newest: 'DELETE FROM jobs WHERE id BETWEEN 14001 AND 20000;',
  hold: `BEGIN ISOLATION LEVEL REPEATABLE READ;
    SELECT * FROM jobs WHERE id = 1;
    \\sleep 9 s
    COMMIT;`,
  vacuum: 'VACUUM jobs;',
};

type Step = keyof typeof OTHERS;

/** The median buffers of each scan, after the steps have each run once. */
async function buffersAfter(...steps: Step[]): Promise<Record<keyof typeof SCANS, number>> {
  const client = (run: string, starts: string, think: string) =>
    [run, { count: 1, run, starts, think, connect: 'main' }] as const;
  const metrics = await plannedMetrics(server(), {
    duration: '3s',
    servers: { main: { postgresql: { autovacuum: 'off' } } },
    workload: {
      schema: 'CREATE TABLE jobs (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, args text);',
      statistics: { jobs: { rows: 20_000, columns: { args: { width: 2 } } } },
      transactions: { ...SCANS, ...OTHERS },
      clients: Object.fromEntries([
        ...steps.map((step, i) => client(step, `${i * 500}ms`, '1h')),
        // Claims delete further rows, so their order among the scans must not depend on CPU costs.
        ...Object.keys(SCANS).map((scan) =>
          client(scan, scan === 'claim' ? '2s' : '2.05s', '100ms'),
        ),
      ]),
    },
  });
  const of = (scan: string) => [scan, metrics[`transactions.${scan}.buffers_hit.p50`]];
  return Object.fromEntries(Object.keys(SCANS).map(of));
}

async function growthAfter(...steps: Step[]) {
  const [before, after] = [await buffersAfter(), await buffersAfter(...steps)];
  return (scan: keyof typeof SCANS) => after[scan] - before[scan];
}

test('under an old snapshot, scans read the leaves and heap pages of deleted rows', async () => {
  const growth = await growthAfter('hold', 'oldest');
  expect(growth('claim')).toBe(56 - 8);
  expect(growth('first')).toBe(51 - 3);
  expect(growth('least')).toBe(52 - 4);
  expect(growth('greatest')).toBe(0);
});

test('without a snapshot the entries are marked dead, and only the leaves are read', async () => {
  const growth = await growthAfter('oldest');
  expect(growth('claim')).toBe(24 - 8);
  expect(growth('first')).toBe(19 - 3);
  expect(growth('least')).toBe(20 - 4);
});

test('vacuum unlinks the leaves, but a sequential scan still reads the empty pages', async () => {
  const growth = await growthAfter('oldest', 'vacuum');
  expect(growth('claim')).toBe(0);
  expect(growth('first')).toBe(0);
  expect(growth('any')).toBe(Math.floor(6000 / 185)); // rows per page
});

test('max() pays for deleted rows at the end of the index, and min() does not', async () => {
  const growth = await growthAfter('hold', 'newest');
  // By symmetry with min(); the first and last of the pages are only partly dead.
  expect(Math.abs(growth('greatest') - (52 - 4))).toBeLessThanOrEqual(2);
  expect(growth('least')).toBe(0);
});
