/** Loads on a real server. Sequences survive a rollback, so they are the oracle for errors. */
import { execFile } from 'node:child_process';
import { dirname } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { PGBOUNCER, RealPgbouncer } from '../../scripts/shared/real-pgbouncer.ts';
import { RealPostgres } from '../../scripts/shared/real-postgres.ts';
import { ScratchDatabase } from '../../src/benchmark/database.ts';
import { withRoute } from '../../src/benchmark/errors/route.ts';
import { runScript } from '../../src/benchmark/kit/instructions.ts';
import { PSQL_SETTINGS } from '../../src/benchmark/kit/schema.ts';
import type { Kit, KitLoad } from '../../src/benchmark/kit/types.ts';
import { runLoads } from '../../src/benchmark/loads.ts';

const raise = (code: string) => `DO $$ BEGIN RAISE SQLSTATE '${code}'; END $$;`;
const SCRIPTS = {
  fine: [null, "SELECT current_setting('of.url'), current_setting('of.load');"],
  divide: ['22012', 'BEGIN; SELECT 1 / 0; COMMIT;'],
  commit: ['23503', 'BEGIN; INSERT INTO tree VALUES (pg_backend_pid(), 0); COMMIT;'],
  parse: ['42P01', 'TABLE absent;'],
  deadlock: ['40P01', raise('40P01')],
  serialize: ['40001', raise('40001')],
  pipeline: ['22012', '\\startpipeline\nSELECT 1 / 0;\nSELECT 1;\n\\endpipeline'],
};
const ALL = Object.keys(SCRIPTS);
let server: RealPostgres;
beforeAll(async () => {
  server = await RealPostgres.start({ fsync: 'off' });
  sql('CREATE TABLE tree (id int PRIMARY KEY, up int REFERENCES tree INITIALLY DEFERRED)');
});
afterAll(() => server?.stop());
const sql = (text: string) => server.sql('postgres', text);

function runShell(loads: KitLoad[], port: number) {
  const PATH = `${server.binaries}:${process.env['PATH']}`;
  const env = { PATH, PGHOST: '127.0.0.1', PGPORT: String(port), PGUSER: 'postgres' };
  return promisify(execFile)('sh', [server.file('run.sh', runScript(loads)), '1'], { env });
}

test.each<[string, Partial<KitLoad>, string[], boolean[]]>([
  ['simple statements', { protocol: 'simple' }, ALL.slice(0, -1), [true]],
  ['prepared statements', { protocol: 'prepared' }, ALL, [true]],
  ['new connections', { reconnects: true, rate: 20 }, ['divide'], [true]],
  ['a closed loop', { rate: null }, ALL, [false, true]],
  ['a direct load', { rate: null, sessions: 1 }, ['fine', 'deadlock', 'serialize'], [false]],
])('counts every error of %s', async (_, changes, names, expectedRoutes) => {
  const paths = names.map((name) =>
    server.file(name, `SELECT nextval('of_${name}');\n${SCRIPTS[name][1]}\n`),
  );
  const load: KitLoad = {
    ...{ name: 'app', sessions: 3, rate: 300, protocol: 'extended', reconnects: false },
    ...{ options: '-c of.load=1', thinkSeconds: 0, variables: {} },
    scripts: names.map((name) => ({ transaction: name, file: name, weight: 1 })),
    ...changes,
  };
  const kit = { loads: [load], statements: Object.fromEntries(names.map((name) => [name, [{}]])) };
  const url = `${server.url('postgres')}?options=-cof.url%3D1`;
  const workplace = {
    folder: dirname(paths[0]),
    binaries: server.binaries,
    login: new ScratchDatabase(url, 'postgres').login,
    signal: new AbortController().signal,
  };
  const routes: boolean[] = [];
  const [result] = await withRoute(kit as unknown as Kit, workplace, (isRelayed) => {
    routes.push(isRelayed);
    sql(names.map((n) => `DROP SEQUENCE IF EXISTS of_${n}; CREATE SEQUENCE of_${n};`).join(''));
    return runLoads([load], 1, { ...workplace, isRelayed });
  });
  expect(routes).toEqual(expectedRoutes);
  const expected = names.filter((name) => name !== 'fine').map((name) => [name, SCRIPTS[name][0]]);
  const counted = result.errors.map(({ transaction, sqlstate }) => [transaction, sqlstate]);
  expect(counted.sort()).toEqual(expected.sort());
  for (const { transaction, count } of result.errors) {
    const missed = Number(sql(`SELECT last_value FROM of_${transaction}`)) - count;
    // pgbench's own report leaves out a failure that follows the end of its time.
    expect(routes.at(-1) ? [0] : [0, 1]).toContain(missed);
  }
  if (load.rate === 300) expect(result.transactions + result.failures).toBeGreaterThan(150);
});

test('run.sh analyzes and vacuums the catalogs before the load', async () => {
  for (const name of ['schema.sql', 'data.sql']) server.file(name, '');
  server.file(
    'settled.sql',
    "SELECT 1 / (analyze_count * vacuum_count) FROM pg_stat_sys_tables WHERE relname = 'pg_class';",
  );
  const load: KitLoad = {
    ...{ name: 'app', sessions: 1, rate: 50, protocol: 'simple', reconnects: false },
    ...{ options: '', thinkSeconds: 0, variables: {} },
    scripts: [{ transaction: 'settled', file: 'settled.sql', weight: 1 }],
  };
  expect((await runShell([load], server.port)).stdout).toMatch(/actually processed: [1-9]/);
});

test.skipIf(!PGBOUNCER)('run.sh leaves no setting on the connections of a pooler', async () => {
  sql("ALTER ROLE postgres SET statement_timeout = '30s'");
  const pooler = await RealPgbouncer.start(server.port, { pool_mode: 'transaction' });
  try {
    const other = await pooler.connect();
    // PgBouncer gives a client without a name that of the previous client.
    await other.query("SET application_name = 'other'");
    const before = await other.query('SHOW ALL');
    for (const name of ['schema.sql', 'data.sql']) server.file(name, PSQL_SETTINGS);
    await runShell([], pooler.port);
    expect((await other.query('SHOW ALL')).rows).toEqual(before.rows);
    expect(sql("SELECT datname FROM pg_database WHERE datname ~ 'kit'")).toBe('');
  } finally {
    await pooler.stop();
  }
});
