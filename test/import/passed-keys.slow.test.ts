/** Imported scripts change the rows that they insert or claim, which shows in full-page images. */
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { plannedMetrics } from '../helpers/planned-metrics.ts';
import { planningServer } from '../helpers/planning-server.ts';
import { importTexts } from './harness.ts';

const server = planningServer();

const NEXT = 'SELECT id FROM jobs WHERE NOT done ORDER BY at LIMIT 1 FOR UPDATE SKIP LOCKED';
const schemaWith = (key) => `
  CREATE TABLE jobs (id ${key} PRIMARY KEY, at bigserial, done bool NOT NULL DEFAULT false, n int);
  CREATE INDEX ON jobs (at) WHERE NOT done;
  CREATE TABLE steps (job ${key.startsWith('uuid') ? 'uuid' : 'bigint'} REFERENCES jobs, n int);`;
const UUID = 'uuid DEFAULT gen_random_uuid()';
const ADD = [
  'BEGIN',
  'UPDATE jobs SET n = $1 WHERE id = $2',
  'INSERT INTO steps (job, n) VALUES ($1, $2)',
  'INSERT INTO jobs (n) VALUES ($1) RETURNING id',
];
const FINISH = 'DELETE FROM jobs WHERE id = $1';
const CLAIM = `UPDATE jobs SET done = NOT done WHERE id = (${NEXT}) RETURNING *`;

async function run(schema, queries, rows = 500_000) {
  const counters = JSON.stringify(queries.map((query) => ({ query, calls: 1000 })));
  const { scenario } = await importTexts({ 's.sql': schema, 'top.json': counters });
  const [work, ...others] = Object.values(parse(scenario).workload.transactions);
  expect(others).toEqual([]);
  const metrics = await plannedMetrics(server(), {
    warmup: '0s',
    duration: '1s',
    postgresql: { autovacuum: 'off' },
    servers: { main: {} },
    workload: {
      schema,
      statistics: { jobs: { rows }, steps: { rows: 0 } },
      transactions: { work },
      clients: { app: { count: 4, rate: '300/s', run: 'work', connect: 'main' } },
    },
  });
  const count = metrics['transactions.work.latency.count'];
  expect(count).toBeGreaterThan(250);
  const dead = metrics['servers.main.tables.jobs.dead_tuples.max'];
  return { count, dead, pages: metrics['servers.main.wal.bytes'] / count / 8192 };
}

// A change of a random old row logs a whole heap page. A random uuid logs one index page.
test.each([
  ['a new row', 'bigserial', ADD, 0.3],
  ['a new row with a uuid', UUID, ADD, 1],
  ['a job that a SELECT claims', UUID, ['BEGIN', FINISH, NEXT], 0.3],
  ['a job that is claimed in autocommit mode', 'bigserial', [FINISH, CLAIM], 0.3],
])('%s is changed without an image of another page', async (_, key, queries, limit) => {
  const { count, dead, pages } = await run(schemaWith(key), queries);
  expect(pages).toBeLessThan(limit);
  // The change found its row. Pruning removes some of the old versions.
  expect(dead).toBeGreaterThan(count / 2);
});

test('a worker keeps polling when its queue is empty', async () => {
  const { dead } = await run(schemaWith('bigserial'), ['BEGIN', FINISH, NEXT], 20);
  expect(dead).toBe(20);
});

test('a key that a SELECT returns leads to the same row', async () => {
  const lock = 'SELECT id, n FROM jobs WHERE id = $1 FOR UPDATE';
  const { pages } = await run(schemaWith(UUID), ['BEGIN', FINISH, lock]);
  expect(pages).toBeGreaterThan(0.7);
  expect(pages).toBeLessThan(1.2);
});
