/** `pgherd benchmark` against a real server that has a table `public.orders` of its own. */
import { type ChildProcess, spawn } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { parse } from 'yaml';
import { jsonFields, missingFields } from '../../scripts/compatibility/json-fields.ts';
import { PGHERD } from '../../scripts/shared/program.ts';
import { RealPostgres } from '../../scripts/shared/real-postgres.ts';
import { temporaryFolder } from '../helpers/folder.ts';

const RELEASES = ['23b64787', '3895c3f8', '74c2bd89'];
const PASSWORD = 'hunter2-secret';
const SCENARIO = `servers: {pg1: {}, pg2: {standby_of: pg1}}
workload:
  schema: CREATE TABLE public.orders (id bigint PRIMARY KEY, total bigint, note text);
  statistics: {orders: {rows: 100000}}
  transactions:
    pay: |
      \\set id random(1, 100000)
      SELECT * FROM public.orders WHERE id = :id;
      BEGIN; UPDATE public.orders SET total = -1 WHERE id = :id; COMMIT;
      -- name: three
      SELECT note FROM orders WHERE id IN (1, 2, 3);
  clients: {app: {count: 2, rate: 50/s, run: pay, connect: pg1}}
`;
const folder = temporaryFolder();
let server: RealPostgres;
let url: string;

const sql = (script: string) => server.sql('shop', script);
const textOf = (file: string) => readFileSync(join(folder, file), 'utf8');
const CLIENTS = "FROM pg_stat_activity WHERE application_name = 'pgbench'";

/** Runs a command without a terminal. `underLoad` is called once pgbench has sent statements. */
async function pgherd(words: string[], underLoad?: (child: ChildProcess) => void) {
  const env = {
    PATH: server.binaries + delimiter + process.env.PATH,
    XDG_CACHE_HOME: join(folder, '.cache'),
    TMPDIR: join(folder, 'tmp'),
    PGPASSFILE: join(folder, 'pgpass'),
  };
  const child = spawn(process.execPath, [PGHERD, ...words], { cwd: folder, env });
  const written = { out: '', err: '' };
  child.stdout.on('data', (text) => (written.out += text));
  child.stderr.on('data', (text) => (written.err += text));
  const closed = new Promise((resolve) => child.on('close', resolve));
  const isLoaded = () =>
    written.err.includes('Running the load') && sql(`SELECT pid ${CLIENTS} AND query ~ 'orders'`);
  while (underLoad && child.exitCode === null && !isLoaded()) await sleep(100);
  underLoad?.(child);
  const status = await closed;
  expect(written.out + written.err).not.toContain(PASSWORD);
  expect(written.err).not.toMatch(/^\s+at /m);
  return { status, ...written };
}

const benchmark = (target: string, words: string[] = [], underLoad?) =>
  pgherd(['benchmark', 'shop.yaml', target, '--scale', '10%', ...words], underLoad);

beforeAll(async () => {
  server = await RealPostgres.start({
    shared_preload_libraries: 'pg_stat_statements',
    fsync: 'off',
  });
  server.sql(
    'postgres',
    `CREATE DATABASE shop; CREATE ROLE bench LOGIN CREATEDB PASSWORD '${PASSWORD}';
     CREATE ROLE guest LOGIN PASSWORD '${PASSWORD}';`,
  );
  sql(`CREATE EXTENSION pg_stat_statements; CREATE TABLE orders AS SELECT 1 AS id, 7 AS total;
       GRANT ALL ON orders TO bench; SELECT max(total) FROM orders;`);
  url = server.url('shop', `bench:${PASSWORD}`);
  mkdirSync(join(folder, 'tmp'));
  writeFileSync(join(folder, 'shop.yaml'), SCENARIO);
  writeFileSync(join(folder, 'pgpass'), `*:*:shop:bench:${PASSWORD}\n`, { mode: 0o600 });
});

afterEach(() => {
  expect(sql("SELECT datname FROM pg_database WHERE datname LIKE 'pgherd%'")).toBe('');
  expect(sql('TABLE public.orders')).toBe('1|7');
  expect(sql("SELECT calls FROM pg_stat_statements WHERE query LIKE 'SELECT max%'")).toBe('1');
  expect(readdirSync(join(folder, 'tmp')).filter((name) => name.startsWith('pgherd-b'))).toEqual(
    [],
  );
});

afterAll(() => server?.stop());

test('writes a kit, and never over other files', async () => {
  expect(await pgherd(['benchmark', 'shop.yaml', '-o', 'kit'])).toMatchObject({ status: 0 });
  expect(textOf('kit/schema.sql')).toContain('orders');
  writeFileSync(join(folder, 'kit/schema.sql'), 'mine');
  expect(await pgherd(['benchmark', 'shop.yaml', '-o', 'kit'])).toMatchObject({ status: 2 });
  expect(textOf('kit/schema.sql')).toBe('mine');
});

test('shows both sides on one screen, and `fit` carries the costs to the whole data', async () => {
  const words = ['--yes', '--duration', '2s', '--json', 'result.json'];
  const { status, out, err } = await benchmark(server.url('postgres'), words);
  expect(status, err).toBe(0);
  expect(out.split('\n').length).toBeLessThan(37);
  expect(out).toMatch(/The counts are a \w+ match.*The times are a \w+ match.*--verbose/s);
  expect(sql("SELECT query FROM pg_stat_statements WHERE query LIKE 'UPDATE%'")).toBe('');
  const result = JSON.parse(textOf('result.json'));
  // `setup` and `measured` hold scenario keys, some of which appear only if they were observed.
  // Whether a statement is rare depends on the load.
  for (const release of RELEASES) {
    const file = new URL(`../compatibility/v1/${release}/benchmark.json`, import.meta.url);
    const stored = { ...JSON.parse(readFileSync(file, 'utf8')), setup: {}, measured: {} };
    if (result.rare.length === 0) stored.rare = [];
    expect(missingFields(jsonFields(stored), result), release).toEqual([]);
  }
  const { real, predicted } = result;
  const rows = { select_orders: { rows: 1 }, update_orders: { rows: 1 }, three: { rows: 3 } };
  expect(real.statements).toMatchObject(rows);
  expect(predicted.statements).toMatchObject(rows);
  expect(real.statements.three.calls).toBeCloseTo(real.throughput * real.seconds);
  expect(predicted.tables.orders.bytes / real.tables.orders.bytes).toBeCloseTo(1, 0);

  writeFileSync(join(folder, 'fitted.yaml'), `${SCENARIO}  statements: {three: {pending_rows: 2}}`);
  const fitted = await pgherd(['fit', 'fitted.yaml', 'result.json']);
  expect(fitted.out, fitted.err).toContain('Wrote fitted.yaml');
  const { workload, measured, servers } = parse(textOf('fitted.yaml'));
  expect(Object.keys(workload.statements).sort()).toEqual(Object.keys(rows).sort());
  expect(workload.statements.three.pending_rows).toBe(2);
  expect(workload.transactions.pay).toContain('random(1, 100000)');
  expect([workload.statistics.orders.rows, measured.benchmark_scale]).toEqual([100_000, '10%']);
  expect(servers).toEqual(parse(SCENARIO).servers);
  expect((await pgherd(['fit', 'fitted.yaml'])).err).toContain('give its result too');
  expect((await pgherd(['fit', 'shop.yaml', 'shop.yaml'])).err).toContain('is not the result');
});

test('needs only CREATEDB, and a line of the password file for the given database', async () => {
  const { status, out, err } = await benchmark(server.url('shop', 'bench'), [
    '-y',
    '--duration=2s',
  ]);
  expect(status, err).toBe(0);
  expect(out).toContain('pg_checkpoint');
});

test('asks first, and states the space', async () => {
  expect(await benchmark(url)).toMatchObject({ status: 2, err: expect.stringContaining('--yes') });
  const { out, err } = await benchmark(url, ['--dry-run', '--yes']);
  expect(out).toMatch(/about [\d.]+\s[kM]B/);
  expect(err).not.toContain('Creating');
});

test.each([
  ['shop', 'guest', 'CREATEDB'],
  ['postgres', 'bench', 'have a superuser run CREATE EXTENSION pg_stat_statements'],
])('says what is missing in the database %s for the role %s', async (database, role, fix) => {
  const outcome = await benchmark(server.url(database, `${role}:${PASSWORD}`), ['--yes']);
  expect(outcome).toMatchObject({ status: 2, err: expect.stringContaining(fix) });
});

test('says how to load pg_stat_statements', async () => {
  const plain = await RealPostgres.start();
  const { err } = await benchmark(plain.url('postgres'), ['--yes']).finally(() => plain.stop());
  expect(err).toContain('shared_preload_libraries');
});

test('removes its database after Ctrl-C', async () => {
  expect(await benchmark(url, ['--yes'], (child) => child.kill('SIGINT'))).toMatchObject({
    status: 130,
    out: '',
  });
});

test('stops at a lost connection, and removes its database', async () => {
  const endOne = () => sql(`SELECT pg_terminate_backend(max(pid)) ${CLIENTS}`);
  const outcome = await benchmark(url, ['--yes', '--duration', '1h'], endOne);
  expect(outcome).toMatchObject({ status: 2, err: expect.stringContaining('pgbench: error') });
});

test('names a definition that the server has rejected', async () => {
  // Only a superuser may declare a function leakproof.
  const routine =
    'CREATE FUNCTION one() RETURNS int LEAKPROOF LANGUAGE sql ' +
    "AS 'SELECT 1 -- copy it to all, with a comment that is too long to show';";
  const words = ['--yes', '--duration', '1s', '--set', `workload.migrations=["${routine}"]`];
  const { out, err } = await benchmark(url, words);
  expect(out, err).toMatch(
    /differs from the scenario's:.*left out "CREATE FUNCTION one[^"]*\.\.\."/s,
  );
});

test("measures the planner's buffers for a join with a text parameter", async () => {
  writeFileSync(
    join(folder, 'join.yaml'),
    `servers: {pg1: {}}
workload:
  schema: |
    CREATE TABLE zones (id int PRIMARY KEY, name varchar(255) UNIQUE);
    CREATE TABLE tags (zone int REFERENCES zones, kind text); CREATE INDEX ON tags (zone);
  statistics: {zones: {rows: 1000}, tags: {rows: 2000}}
  transactions:
    read: SELECT kind FROM zones, tags WHERE zone = id AND name = $1;
  clients: {app: {count: 1, rate: 100/s, run: read, connect: pg1}}
`,
  );
  const words = ['--yes', '--duration', '1s', '--verbose', '--json', 'join.json'];
  const { out, err } = await pgherd(['benchmark', 'join.yaml', server.url('postgres'), ...words]);
  expect.soft((err + out).match(/The kit differs/g), err).toHaveLength(1);
  expect(JSON.parse(textOf('join.json')).planningBuffers.select_zones).toBeGreaterThan(4);
});
