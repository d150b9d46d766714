/** The oracle of a benchmark's figures is the real server's WAL position. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { RealPostgres } from '../../scripts/shared/real-postgres.ts';
import { databaseName } from '../../src/benchmark/database.ts';
import { kitOf } from '../../src/benchmark/kit/kit.ts';
import { type KitRun, runKit } from '../../src/benchmark/run-kit.ts';
import { loadScenario } from '../../src/run/load.ts';

const SCHEMA = `
  CREATE TABLE books (id int PRIMARY KEY, blurb text);
  CREATE TABLE loans (id serial PRIMARY KEY, days int,
    book int REFERENCES books DEFERRABLE INITIALLY DEFERRED);
  INSERT INTO books SELECT g, repeat('x', 400) FROM generate_series(1, 5000) g;`;
const STATEMENTS = {
  lend: 'INSERT INTO loans (book) VALUES (:id)',
  extend: 'UPDATE loans SET days = 7 WHERE id = 1',
  by_hand: 'SELECT * FROM books WHERE id = :id',
  by_mapper: 'SELECT books.id, books.blurb FROM books WHERE (books.id = :id)',
  never: 'SELECT blurb FROM books WHERE id = :id',
};

let server: RealPostgres;
beforeAll(async () => {
  const settings = { fsync: 'off', autovacuum: 'off' };
  server = await RealPostgres.start({
    shared_preload_libraries: 'pg_stat_statements',
    ...settings,
  });
});
afterAll(() => server?.stop());

async function measure(protocol: string, options: Partial<KitRun> = {}) {
  const { runs } = loadScenario(`servers: {pg1: {}}
workload:
  pgbench: {scale: 1}
  clients: {app: {count: 1, rate: 200/s, protocol: ${protocol}, run: select-only}}`);
  const kit = await kitOf(runs[0]);
  const { file } = kit.loads[0].scripts[0];
  const all = Object.entries(STATEMENTS).map(([name, sql]) => ({ name, sql, original: sql }));
  const lines = all.map(({ name, sql }) => `\\if ${name !== 'never'}\n${sql};\n\\endif\n`);
  const script = `\\set id random(1, 5000)\n${lines.join('')}`;
  const files = { 'schema.sql': SCHEMA, 'data.sql': 'VACUUM ANALYZE;', [file]: script };
  return runKit(
    { ...kit, files, statements: { [file]: all } },
    { url: server.url('postgres'), binaries: server.binaries, seconds: 1, ...options },
  );
}

test.each(['simple', 'prepared'])('traces every entry in the %s protocol', async (protocol) => {
  const { reconciliation, figures, ...found } = await measure(protocol);
  expect(found).toMatchObject({
    deferring: ['lend'],
    shared: [['by_hand', 'by_mapper']],
    uncounted: ['never'],
  });
  const { lend, by_mapper } = figures.statements;
  expect([lend.rows, lend.calls]).toEqual([1, by_mapper.calls]);
  expect(found.tableActivity.get('loans').inserted).toBe(lend.calls);
  expect((lend.calls * lend.walBytes) / reconciliation.walBytes!.total).toBeGreaterThan(0.8);
  expect(reconciliation.buffers.remainder).toBe(0);
});

test('loading leaves autovacuum no work', async () => {
  const database = databaseName();
  const due = `SELECT 'due: ' || count(*) FROM pg_stat_all_tables JOIN pg_class c ON c.oid = relid
    WHERE relkind = 'r' AND NOT relisshared AND c.relname <> 'pg_statistic'
      AND greatest(n_mod_since_analyze, n_dead_tup, n_ins_since_vacuum) > 50`;
  const beforeLoad = async () => expect(await server.sql(database, due)).toContain('due: 0');
  await measure('simple', { database, beforeLoad });
});

test("another client's WAL is the remainder", async () => {
  const write = "SELECT pg_logical_emit_message(true, 'other', repeat('x', 5000000))";
  const progress = (step: string) => step === 'Running the load' && server.sql('postgres', write);
  const { reconciliation } = await measure('simple', { progress });
  expect(reconciliation.walBytes!.remainder / 5e6).toBeCloseTo(1, 1);
});
