/** The bytes of replies against a real server's, and the CPU time of expressions. */
import { once } from 'node:events';
import { connect } from 'node:net';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { RealPostgres } from '../../scripts/shared/real-postgres.ts';
import { scoredRows, withScore } from '../../src/components/workloads/score.ts';
import { GIB } from '../../src/hardware/sizes.ts';
import { HOURS_PER_MONTH } from '../../src/measure/metrics/cost.ts';
import { startPglite } from '../../src/sql/planner/pglite.ts';
import { plannedMetrics } from '../helpers/planned-metrics.ts';

const SCHEMA = `CREATE TABLE posts (id bigint PRIMARY KEY, kind int, token uuid, at timestamptz,
  price numeric, body text);`;
const DATA = `INSERT INTO posts SELECT n, n % 3, gen_random_uuid(),
  now() - n * interval '52.56 min', n * 1.01, repeat('x', 300)
  FROM generate_series(1, 10000) AS n;`;
const STATISTICS = {
  posts: { rows: 10_000, columns: { kind: { distinct: 3 }, body: { width: 304 } } },
};
const RANGE = 'id BETWEEN 5001 AND 5100';
const PAGE = 'SELECT * FROM posts ORDER BY id LIMIT 50';
const DOLLARS_PER_GIB = 0.02;

let planner: Awaited<ReturnType<typeof startPglite>>;
let real: RealPostgres;
beforeAll(async () => {
  planner = await startPglite();
  real = await RealPostgres.start();
  real.sql('postgres', SCHEMA + DATA);
});
afterAll(async () => {
  real?.stop();
  await planner.close();
});

function message(type: string, body: string): Buffer {
  const length = Buffer.alloc(4);
  length.writeInt32BE(4 + body.length);
  return Buffer.concat([Buffer.from(type), length, Buffer.from(body)]);
}

/** Returns the bytes of a query and its reply, with 52 bytes of headers for each packet. */
async function realBytes(sql: string): Promise<number> {
  const socket = connect(real.port, '127.0.0.1');
  socket.write(message('', '\0\x03\0\0user\0postgres\0\0'));
  socket.write(Buffer.concat([message('Q', `${sql}\0`), message('X', '')]));
  const chunks: Buffer[] = [];
  socket.on('data', (chunk) => chunks.push(chunk));
  await once(socket, 'close');
  const all = Buffer.concat(chunks);
  const reply = all.length - all.indexOf('Z\0\0\0\x05I') - 6;
  return sql.length + 6 + reply + 52 * (1 + Math.ceil(reply / 1448));
}

function metricsOf(sql: string, { client = {}, workload = {}, ...sections } = {}) {
  return plannedMetrics(planner, {
    duration: '300ms',
    warmup: '50ms',
    network: { zones: { a: 'us-east-1', b: 'us-east-1' } },
    hardware: { db: { instance: 'm7a.large', disk: { kind: 'gp3', size: '50GB' } } },
    servers: { pg1: { zone: 'a' } },
    ...sections,
    workload: {
      schema: SCHEMA,
      statistics: STATISTICS,
      transactions: { one: `${sql};` },
      clients: { app: { zone: 'b', count: 1, run: 'one', ...client } },
      ...workload,
    },
  });
}

async function expectRealBytes(sql: string, more = {}): Promise<void> {
  const metrics = await metricsOf(sql, { duration: '150ms', ...more });
  const perSecond = (GIB * metrics['cost.zone_traffic']) / DOLLARS_PER_GIB / HOURS_PER_MONTH / 3600;
  const billed = perSecond / metrics['throughput.tps'];
  expect(Math.abs(billed / (await realBytes(sql)) - 1)).toBeLessThan(0.1);
}

test.each([
  PAGE,
  'SELECT * FROM posts WHERE id = 5000',
  'SELECT * FROM posts WHERE id = 20000',
  `SELECT token FROM posts WHERE ${RANGE} ORDER BY body`,
  `SELECT count(*), max(at), avg(price) FROM posts WHERE ${RANGE}`,
  `SELECT string_agg(body, ',') FROM posts WHERE ${RANGE}`,
  `SELECT left(body, 40), length(body) FROM posts WHERE ${RANGE}`,
  `UPDATE posts SET kind = kind WHERE ${RANGE} RETURNING token, at`,
  `BEGIN; DECLARE c CURSOR FOR ${PAGE}; FETCH 40 FROM c; COMMIT`,
  `SELECT date_trunc('day', at), kind, count(*) FROM posts
    WHERE at > now() - interval '30 days' GROUP BY 1, 2`,
])('the bill has the bytes of a real server: %s', (sql) => expectRealBytes(sql));

test('a variable that is stored in a column has the width of that column', async () => {
  const update = (value: string) => `UPDATE posts SET body = ${value} WHERE id = 1`;
  const workload = { variables: { body: 1 }, transactions: { one: `${update(':body')};` } };
  await expectRealBytes(update(`'${'x'.repeat(300)}'`), { workload });
});

test('a pooler passes the rows on', () =>
  expectRealBytes(PAGE, {
    pgbouncer: { pool: { zone: 'a', server: 'pg1' } },
    client: { connect: 'pgbouncer.pool' },
  }));

test.each([PAGE, 'SELECT * FROM posts WHERE id IN (1, 2, 3, 4, 5)'])(
  'a coordinator returns the combined rows of its shards: %s',
  (sql) =>
    expectRealBytes(sql, {
      postgresql: { max_prepared_transactions: 10 },
      servers: { pg1: { zone: 'a' }, worker: { zone: 'a', replicas: 2 } },
      citus: { coordinator: 'pg1', workers: ['worker'], shard_count: 4 },
      workload: { distribute: { posts: 'id' } },
    }),
);

async function cpuSecondsOf(sql: string, more = {}): Promise<number> {
  const metrics = await metricsOf(sql, more);
  return (2 * metrics['servers.pg1.cpu.utilization']) / metrics['throughput.tps'];
}

test('an expression takes the same time with and without a plan tree', async () => {
  const added = async (rest: string) =>
    (await cpuSecondsOf(`SELECT sum(price * price / (price + 1)) FROM posts ${rest}`)) -
    (await cpuSecondsOf(`SELECT count(price) FROM posts ${rest}`));
  const [alone, inTree] = [await added(''), await added('GROUP BY kind')];
  expect(alone).toBeGreaterThan(0.001);
  expect(Math.abs(alone / inTree - 1)).toBeLessThan(0.1);
});

test.each(['SELECT * FROM posts WHERE id = 1', 'UPDATE posts SET kind = 1 WHERE id = 1'])(
  'a score adds the time that its rows were chosen for: %s',
  async (sql) => {
    const workload = { variables: { scored_rows: scoredRows(0.005) } };
    const scored = await cpuSecondsOf(withScore(`${sql};`).slice(0, -1), { workload });
    expect(Math.abs((scored - (await cpuSecondsOf(sql))) / 0.005 - 1)).toBeLessThan(0.05);
  },
);
