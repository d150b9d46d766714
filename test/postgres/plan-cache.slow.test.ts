/** Expected counts are rows of pg_locks after each EXECUTE on PostgreSQL 15.18 and 18. */
import { expect, test } from 'vitest';
import { plannedMetrics } from '../helpers/planned-metrics.ts';
import { planningServer } from '../helpers/planning-server.ts';

const server = planningServer();

const SCHEMA = `
  CREATE TABLE readings (day int, sensor bigint, note text) PARTITION BY RANGE (day);
  ${Array.from({ length: 12 }, (_, i) => {
    const bounds = `FROM (${i * 30}) TO (${(i + 1) * 30})`;
    return `CREATE TABLE readings_${i} PARTITION OF readings FOR VALUES ${bounds};`;
  }).join('\n')}
  CREATE INDEX ON readings (day);
  CREATE INDEX ON readings (sensor);
  CREATE INDEX ON readings (note);
  CREATE TABLE plain (id int PRIMARY KEY, a int, b int);
  CREATE INDEX ON plain (a);
  CREATE INDEX ON plain (b);`;

const BY_DAY = 'SELECT sensor FROM readings WHERE day = :n;';

/** The locks that each of a session's first eight executions holds. */
async function locksByExecution(sql: string, postgresql: object = {}, client: object = {}) {
  const locks: (number | null | undefined)[] = [];
  for (let second = 0; second < 8; second++) {
    const metrics = await plannedMetrics(server(), {
      warmup: `${second}s`,
      duration: `${second * 1000 + 900}ms`,
      postgresql: { version: 15, ...postgresql },
      servers: { main: {} },
      workload: {
        schema: SCHEMA,
        statistics: { readings: { rows: 0 }, plain: { rows: 10_000 } },
        transactions: { once: `\\set n random(1, 359)\n${sql}` },
        clients: {
          app: {
            count: 1,
            think: '1s',
            run: 'once',
            connect: 'main',
            protocol: 'prepared',
            ...client,
          },
        },
      },
    });
    locks.push(metrics['transactions.once.locks.max']);
  }
  return locks;
}

test('the sixth execution builds the generic plan and locks every partition', async () => {
  expect(await locksByExecution(BY_DAY)).toEqual([5, 5, 5, 5, 5, 49, 13, 13]);
});

test('version 18 also locks the partitioned indexes when it plans', async () => {
  expect(await locksByExecution(BY_DAY, { version: 18 })).toEqual([8, 8, 8, 8, 8, 52, 13, 13]);
});

test('plan_cache_mode skips the custom plans or the generic one', async () => {
  const forced = (mode: string) => locksByExecution(BY_DAY, { plan_cache_mode: mode });
  expect(await forced('force_generic_plan')).toEqual([49, 13, 13, 13, 13, 13, 13, 13]);
  expect(await forced('force_custom_plan')).toEqual([5, 5, 5, 5, 5, 5, 5, 5]);
});

test('a new connection starts with custom plans again', async () => {
  const locks = await locksByExecution(BY_DAY, {}, { connection: 'per-transaction' });
  expect(locks).toEqual([5, 5, 5, 5, 5, 5, 5, 5]);
});

test('the planner locks all indexes of a table, a cached plan only the one it reads', async () => {
  for (const sql of [
    'SELECT * FROM plain WHERE id = :n;',
    'UPDATE plain SET a = a WHERE id = :n;',
  ]) {
    expect(await locksByExecution(sql)).toEqual([4, 4, 4, 4, 4, 4, 2, 2]);
  }
});

test('locks add up over a transaction, once for each mode', async () => {
  const select = 'SELECT * FROM plain WHERE id = :n;';
  const sql = `BEGIN;\n${select}\n${select}\nUPDATE plain SET a = a WHERE id = :n;\nCOMMIT;`;
  expect(await locksByExecution(sql)).toEqual([8, 8, 8, 8, 8, 8, 4, 4]);
});
