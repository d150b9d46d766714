/**
 * A statement that changes the rows that its subquery has locked with SKIP LOCKED never waits for a
 * row, and takes as many jobs as its LIMIT allows, whichever plan the table's size leads to.
 */
import { describe, expect, test } from 'vitest';
import { plannedMetrics } from '../helpers/planned-metrics.ts';
import { planningServer } from '../helpers/planning-server.ts';

const server = planningServer();

const SERIAL = `
  CREATE TABLE jobs (id bigserial PRIMARY KEY, parent bigint, args text);
  CREATE TABLE done (id bigint PRIMARY KEY);`;
const next = (column, limit, wait = 'SKIP LOCKED') =>
  `SELECT ${column} FROM jobs ORDER BY id LIMIT ${limit} FOR UPDATE ${wait}`;

async function queue(claim, rows, { schema = SERIAL, added = 0 } = {}) {
  const clients = (count, rate, run) => ({ count, rate, run, connect: 'main' });
  const metrics = await plannedMetrics(server(), {
    warmup: '0s',
    duration: '300ms',
    postgresql: { version: 17, autovacuum: 'off', deadlock_timeout: '20ms' },
    servers: { main: {} },
    workload: {
      schema,
      statistics: { jobs: { rows }, ...(schema === SERIAL && { done: { rows: 0 } }) },
      transactions: {
        work: `BEGIN;\n${claim};\n\\sleep 5 ms\nCOMMIT;`,
        add: `INSERT INTO jobs (args) SELECT 'a' FROM generate_series(1, ${added});`,
      },
      clients: {
        workers: clients(8, '600/s', 'work'),
        ...(added > 0 && { producers: clients(2, '300/s', 'add') }),
      },
    },
  });
  return {
    waits: metrics['servers.main.locks.waits'],
    claims: metrics['transactions.work.latency.count'],
    left: metrics['servers.main.tables.jobs.live_tuples.end'],
  };
}

const FETCH = 'SELECT id FROM jobs ORDER BY id FETCH FIRST 20 ROWS ONLY FOR UPDATE SKIP LOCKED';
const DELETES = [
  [`DELETE FROM jobs WHERE id IN (${next('id', 2)})`, 2],
  [`DELETE FROM jobs WHERE id IN (${next('id', 20)})`, 20],
  [`DELETE FROM jobs WHERE id = (${next('id', 1)})`, 1],
  [`DELETE FROM jobs WHERE id = ANY (ARRAY(${next('id', 2)}))`, 2],
  [`DELETE FROM jobs WHERE ctid IN (${next('ctid', 2)})`, 2],
  [`DELETE FROM jobs WHERE ctid = (${next('ctid', 1)})`, 1],
  [`WITH n AS (${next('id', 2)}) DELETE FROM jobs j USING n WHERE j.id = n.id`, 2],
  [`DELETE FROM jobs USING (${next('id AS job', 2)}) n WHERE n.job = jobs.id`, 2],
  [`DELETE FROM jobs WHERE id IN (${FETCH})`, 20],
  [`MERGE INTO jobs j USING (${next('id', 2)}) n ON j.id = n.id WHEN MATCHED THEN DELETE`, 2],
];

describe.each(DELETES)('%s', (claim, limit) => {
  test.each([2, 30])('drains a queue of %i jobs without a wait', async (rows) => {
    const { waits, left } = await queue(claim, rows, { added: limit });
    expect(waits).toBe(0);
    // Half as many batches arrive as are asked for, so ten batches wait with a chance of 1 / 2^10.
    expect(left).toBeLessThan(10 * limit);
  });

  test('takes its limit from a queue that does not run out', async () => {
    const rows = 250 * limit;
    const { waits, claims, left } = await queue(claim, rows);
    expect(waits).toBe(0);
    // Up to eight claims have not committed at the end.
    expect((rows - left) / limit).toBeGreaterThanOrEqual(claims);
    expect((rows - left) / limit).toBeLessThanOrEqual(claims + 8);
  });
});

describe.each([2, 30, 400])('with %i jobs', (rows) => {
  test.each([
    `UPDATE jobs SET args = 'x' WHERE id IN (${next('id', 2)})`,
    `UPDATE jobs SET args = 'x' WHERE id = (${next('id', 1)})`,
    `WITH n AS (${next('id', 2)}) UPDATE jobs SET args = 'x' FROM n WHERE jobs.id = n.id`,
  ])('%s does not wait', async (claim) => {
    expect((await queue(claim, rows)).waits).toBe(0);
  });

  test.each([
    'CREATE TABLE jobs (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), args text);',
    'CREATE TABLE jobs (id varchar(20) PRIMARY KEY, args text);',
    `CREATE TABLE jobs (id bigserial PRIMARY KEY, args text) PARTITION BY HASH (id);
     CREATE TABLE even PARTITION OF jobs FOR VALUES WITH (MODULUS 2, REMAINDER 0);
     CREATE TABLE odd PARTITION OF jobs FOR VALUES WITH (MODULUS 2, REMAINDER 1);`,
  ])('a claim does not wait in %s', async (schema) => {
    const claim = `UPDATE jobs SET args = 'x' WHERE id IN (${next('id', 2)})`;
    expect((await queue(claim, rows, { schema })).waits).toBe(0);
  });
});

test.each([
  `UPDATE jobs SET args = 'x' WHERE id IN (${next('id', 2, '')})`,
  `UPDATE jobs SET args = 'x' WHERE id IN (${next('parent', 2)})`,
  `UPDATE jobs SET args = 'x' FROM (${next('parent AS p', 2)}) n WHERE jobs.id = n.p`,
])('%s waits, because it needs rows that others hold', async (claim) => {
  expect((await queue(claim, 30)).waits).toBeGreaterThan(0);
});

test.each([30, 400, 100_000])(
  'without SKIP LOCKED, workers take turns on %i jobs',
  async (rows) => {
    const claim = `DELETE FROM jobs WHERE id IN (${next('id', 2, '')})`;
    const { claims } = await queue(claim, rows + 200);
    // Each holds the head of the queue for its 5 ms of sleep.
    expect(claims).toBeLessThanOrEqual(300 / 5);
    expect(claims).toBeGreaterThan(300 / 10);
  },
);

test.each([
  `DELETE FROM jobs WHERE id IN (${next('id', 5)}) AND id < 0`,
  `DELETE FROM jobs USING (${next('id', 2)}) n, done WHERE jobs.id = n.id AND done.id = jobs.id`,
])('%s deletes nothing', async (claim) => {
  expect((await queue(claim, 400)).left).toBe(400);
});

test.each(['', "AND args = 'a'"])('a claim by status drains a small queue %s', async (again) => {
  const ready = "SELECT id FROM jobs WHERE args = 'a' ORDER BY id LIMIT 20 FOR UPDATE SKIP LOCKED";
  const claim = `DELETE FROM jobs WHERE id IN (${ready}) ${again}`;
  const { waits, left } = await queue(claim, 2, { added: 20 });
  expect(waits).toBe(0);
  expect(left).toBeLessThan(10 * 20);
});

test('a filter that most rows pass holds back few as the table drains', async () => {
  const claim = `DELETE FROM jobs WHERE id IN (${next('id', 2)}) AND args IS DISTINCT FROM 'z'`;
  const { waits, claims, left } = await queue(claim, 400);
  expect(waits).toBe(0);
  // The planner expects 99.5% of the rows to pass.
  expect(400 - left).toBeGreaterThan(0.97 * 2 * claims);
});

test('the rows of one value are deleted only once', async () => {
  const all = 'SELECT id FROM jobs FOR UPDATE SKIP LOCKED';
  const plain = await queue("DELETE FROM jobs WHERE parent = 7 AND args = 'a'", 400);
  const locked = await queue(
    `DELETE FROM jobs WHERE id IN (${all}) AND parent = 7 AND args = 'a'`,
    400,
  );
  expect(Math.abs(locked.left - plain.left)).toBeLessThanOrEqual(1);
});
