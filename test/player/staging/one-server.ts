/** The stagings of the lessons that need one server. */
import { once } from 'node:events';
import { expect, onTestFinished } from 'vitest';
import { RealPgbouncer } from '../../../scripts/shared/real-pgbouncer.ts';
import {
  BALANCE,
  connect,
  noticesOf,
  number,
  outcomeOf,
  PAY,
  rows,
  runCounted,
  type Staging,
  startPrimary,
  until,
  untilWaiting,
} from './stage.ts';

/** A crash of the WAL writer stands for the power failure: both lose the WAL buffers. */
const durability: Staging = async (query, message) => {
  const { server, primary } = await startPrimary({
    wal_writer_delay: '10s',
    bgwriter_lru_maxpages: '0',
  });
  await primary.query(`SET synchronous_commit = local; ${PAY}`);
  await untilWaiting(primary, 'WalWriterMain');
  const writer = await number(
    primary,
    "SELECT pid FROM pg_stat_activity WHERE backend_type = 'walwriter'",
  );
  process.kill(writer, 'SIGSTOP');
  try {
    await primary.query(`SET synchronous_commit = off; ${PAY}`);
    expect(await number(primary, BALANCE)).toBe(2);
    const positions = (await rows(primary, query))[0]!;
    expect(positions['inserted']).not.toBe(positions['flushed']);
  } finally {
    process.kill(writer, 'SIGKILL');
  }
  await until(() => server.log).toMatch(new RegExp(`${message}.*ready to accept`, 's'));
  expect(await number(await connect(server), BALANCE)).toBe(1);
};

const bufferPool: Staging = async (query, message) => {
  const { server, primary } = await startPrimary({ shared_buffers: '4MB' });
  // The table has about 2,000 pages for 512 buffers, and its index has three levels.
  await primary.query(`DROP TABLE accounts;
    CREATE TABLE wide AS SELECT id, repeat('x', 40) FROM generate_series(0, 199999) id;
    CREATE UNIQUE INDEX ON wide (id); ANALYZE wide`);
  const missesAmong = async (ids: number) => {
    const lookups = `SELECT count((SELECT repeat FROM wide WHERE id = abs(hashint4(n)) % ${ids}))
      FROM generate_series(1, 5000) n`;
    await runCounted(primary, `${lookups}; ${lookups}`);
    const before = await number(primary, query, 'heap_blks_read');
    await runCounted(primary, lookups);
    return (await number(primary, query, 'heap_blks_read')) - before;
  };
  expect(await missesAmong(20_000)).toBe(0);
  // The two rows share a leaf of the index, but not a page of the table.
  const lookup = 'SELECT * FROM wide WHERE id =';
  const script = `${lookup} 36610; EXPLAIN (ANALYZE, BUFFERS) ${lookup} 36900`;
  expect(server.sql('postgres', script)).toContain(message);
  expect(await missesAmong(200_000)).toBeGreaterThan(5000 / 2);
};

const checkpoints: Staging = async (query, message) => {
  const { server, primary } = await startPrimary({
    log_checkpoints: 'on',
    checkpoint_timeout: '1h',
  });
  await runCounted(primary, `${PAY}; ${query}`);
  const imagesOfUpdate = async () => {
    const before = await number(primary, query, 'wal_fpi');
    await runCounted(primary, PAY);
    return (await number(primary, query, 'wal_fpi')) - before;
  };
  for (let cycle = 0; cycle < 2; cycle++) {
    await primary.query('CHECKPOINT');
    expect([await imagesOfUpdate(), await imagesOfUpdate()]).toEqual([1, 0]);
  }
  expect(server.log).toContain(message);
};

const pruning: Staging = async (query, message) => {
  const { server, primary } = await startPrimary();
  const create = (key: string) =>
    primary.query(`CREATE TABLE orders (id int, month int, PRIMARY KEY (${key}))
      PARTITION BY LIST (month)`);
  await expect(create('id')).rejects.toThrow('must include all partitioning columns');
  await create('id, month');
  for (let month = 1; month <= 12; month++)
    await primary.query(
      `CREATE TABLE orders_${month} PARTITION OF orders FOR VALUES IN (${month})`,
    );
  await primary.query(
    'INSERT INTO orders SELECT n, n / 1000 FROM generate_series(1000, 12999) n; ANALYZE orders',
  );
  const searchedBy = async (condition: string) => {
    await runCounted(primary, `SELECT * FROM orders WHERE ${condition}`);
    return (await rows(primary, query)).filter((row) => Number(row['idx_scan']) > 0);
  };
  expect(await searchedBy('id = 6500 AND month = 6')).toMatchObject([{ relname: 'orders_6' }]);
  expect(await searchedBy('id = 6500')).toHaveLength(12);
  const script = `SET plan_cache_mode = force_generic_plan;
    PREPARE lookup AS SELECT * FROM orders WHERE month = $1;
    EXPLAIN EXECUTE lookup(6);`;
  expect(server.sql('postgres', script)).toContain(message);
};

const bloat: Staging = async (query, message) => {
  const { server, primary } = await startPrimary();
  const updates = `DO $$ BEGIN FOR n IN 1..1000 LOOP ${PAY}; COMMIT; END LOOP; END $$`;
  const size = () => number(primary, query, 'bytes');
  const vacuum = () => noticesOf(primary, 'VACUUM VERBOSE accounts');
  await runCounted(primary, updates);
  const healthy = await size();
  const idle = await connect(server);
  const xid = await number(idle, 'BEGIN; SELECT pg_current_xact_id()');
  await runCounted(primary, updates);
  expect(await vacuum()).toContain('1000 are dead but not yet removable');
  expect(await rows(primary, query)).toMatchObject([
    { n_dead_tup: '1000' },
    { backend_xid: String(xid) },
  ]);
  const bloated = await size();
  expect(bloated).toBeGreaterThan(2 * healthy);

  const ended = once(idle, 'error');
  await idle.query("SET idle_in_transaction_session_timeout = '10ms'");
  expect(String(await ended)).toContain(message);
  await until(vacuum).toContain(' 0 are dead but not yet removable');
  expect(await size()).toBe(bloated);
  await primary.query('DELETE FROM accounts WHERE id > 1');
  expect(await size()).toBe(bloated);
  await primary.query('VACUUM FULL accounts');
  expect(await size()).toBe(healthy);
};

/** The cost of a snapshot shows only as a time, and on version 13, so it is not checked here. */
const connections: Staging = async (query, message) => {
  const { server, primary } = await startPrimary({ max_connections: '10' });
  const processes = new Set<number>();
  for (let i = 0; i < 9; i++)
    processes.add(await number(await connect(server), 'SELECT pg_backend_pid()'));
  expect(processes.size).toBe(9);
  await until(() => rows(primary, query)).toContainEqual({
    state: 'idle',
    wait_event: 'ClientRead',
    count: '9',
  });
  expect(await outcomeOf(connect(server))).toBe(message);
};

const pooling: Staging = async (query, message) => {
  const { server, primary } = await startPrimary();
  const pooler = await RealPgbouncer.start(server.port, {
    pool_mode: 'transaction',
    default_pool_size: 2,
    max_client_conn: 100,
  });
  onTestFinished(() => pooler.stop());
  const [admin, app] = [await pooler.connect('pgbouncer'), await pooler.connect()];
  expect(await number(app, BALANCE)).toBe(0);
  const report = 'SELECT pg_sleep(3600)';
  for (let i = 0; i < 2; i++) void outcomeOf((await pooler.connect()).query(report));
  await untilWaiting(primary, 'PgSleep', 2);
  const outcome = outcomeOf(app.query(PAY));
  const pool = async () =>
    (await rows(admin, 'SHOW POOLS')).find((row) => row['database'] === 'postgres')!;
  await until(async () => Number((await pool())['cl_waiting'])).toBe(1);
  const running = { state: 'active', query: report };
  expect((await rows(primary, query)).slice(0, 2)).toMatchObject([running, running]);
  await admin.query('SET query_wait_timeout = 1');
  expect(await outcome).toContain(message);
  expect(await number(primary, BALANCE)).toBe(0);
};

/** Two databases behind postgres_fdw are the shards. The message is Citus's, and is not checked. */
const fanOut: Staging = async (query) => {
  const { server, primary } = await startPrimary();
  await primary.query(
    'CREATE EXTENSION postgres_fdw; CREATE TABLE items (id int) PARTITION BY LIST (id)',
  );
  for (const id of [1, 2]) {
    await primary.query(`CREATE DATABASE shard${id}`);
    server.sql(`shard${id}`, `CREATE TABLE items${id} AS SELECT ${id} AS id`);
    await primary.query(`CREATE SERVER shard${id} FOREIGN DATA WRAPPER postgres_fdw
        OPTIONS (host '127.0.0.1', port '${server.port}', dbname 'shard${id}');
      CREATE USER MAPPING FOR postgres SERVER shard${id};
      CREATE FOREIGN TABLE items${id} PARTITION OF items FOR VALUES IN (${id}) SERVER shard${id}`);
  }
  const [onOne, onAll] = ['SELECT * FROM items WHERE id = 1;', 'SELECT * FROM items;'];
  /** Runs `sql` 100 times, and returns each shard's commits so far, in whole hundreds. */
  const hundredsAfter = async (sql: string) => {
    server.sql('postgres', sql.repeat(100));
    const sessions = "SELECT count(*) FROM pg_stat_activity WHERE datname LIKE 'shard_'";
    await until(() => number(primary, sessions)).toBe(0);
    return [1, 2].map((id) => Math.floor(Number(server.sql(`shard${id}`, query)) / 100));
  };
  expect(await hundredsAfter(onOne)).toEqual([1, 0]);
  expect(await hundredsAfter(onAll)).toEqual([2, 1]);

  const slow = await connect(server, 'shard2');
  await slow.query('BEGIN; LOCK TABLE items2');
  const outcome = outcomeOf((await connect(server)).query(onAll));
  await untilWaiting(primary, 'relation');
  expect(await rows(primary, onOne)).toEqual([{ id: 1 }]);
  expect(await Promise.race([outcome, 'waiting'])).toBe('waiting');
  await slow.query('COMMIT');
  expect(await outcome).toBe('done');
};

export const ON_ONE_SERVER: Record<string, Staging> = {
  'durability-levels': durability,
  'hot-pages': bufferPool,
  'fpw-sawtooth': checkpoints,
  'partition-pruning': pruning,
  'idle-in-transaction': bloat,
  'many-connections': connections,
  'pool-exhaustion': pooling,
  'slowest-shard': fanOut,
};
