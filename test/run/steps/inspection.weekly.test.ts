import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PGlite } from '@electric-sql/pglite';
import { pageinspect } from '@electric-sql/pglite/contrib/pageinspect';
import { expect, it } from 'vitest';
import { loadScenarioFile } from '../../../src/plans.ts';
import { simulate } from '../../../src/run/simulate.ts';
import { temporaryFolder } from '../../helpers/folder.ts';
import { pgherdInProcess } from '../../helpers/in-process.ts';

const folder = temporaryFolder();
const file = join(folder, 'steps.yaml');

const SETUP = `CREATE TABLE t (id int PRIMARY KEY, v int);
  INSERT INTO t SELECT generate_series(1, 9), 0`;
const AGE = "SELECT age(relfrozenxid) FROM pg_class WHERE relname = 't'";
const BEGIN = 'BEGIN ISOLATION LEVEL SERIALIZABLE';
const LOCKS = `SELECT locktype, relation::regclass, page, tuple, pid = pg_backend_pid(), fastpath
  FROM pg_locks WHERE mode = 'SIReadLock' ORDER BY 1, 3, 4`;
const MODES = "SELECT mode FROM pg_locks WHERE relation = 'u'::regclass ORDER BY 1";
const HAS_SHARE = `SELECT 'ShareLock' IN (${MODES}) AS held`;
const SIZE = "SELECT pg_indexes_size('t')";
const COUNTS = 'SELECT n_tup_ins, n_live_tup, vacuum_count FROM pg_stat_user_tables';

function writeSteps(steps: object[]): void {
  writeFileSync(file, JSON.stringify({ servers: { pg1: {} }, steps: [{ a: SETUP }, ...steps] }));
}

async function runSteps(steps: object[], expectedStatus = 0): Promise<string> {
  writeSteps(steps);
  const { status, out, err } = await pgherdInProcess(['run', file]);
  expect(status, out + err).toBe(expectedStatus);
  return out + err;
}

it('shows the state that PostgreSQL shows', async () => {
  const script = `${AGE}; ${BEGIN}; ${LOCKS}; SELECT v FROM t WHERE id = 1; ${LOCKS};
    UPDATE t SET v = 1 WHERE id = 2; ${LOCKS}; SELECT sum(v) FROM t; ${LOCKS}; COMMIT; ${LOCKS};
    ${BEGIN}; SELECT v FROM t WHERE id IN (3, 4, 5); ${LOCKS}; COMMIT;
    VACUUM t; ${AGE}; VACUUM FREEZE t; ${AGE}; UPDATE t SET v = 2; VACUUM t; ${AGE};
    CREATE EXTENSION pageinspect; VACUUM FULL t; ${AGE};
    SELECT lower, upper, special, pagesize, version FROM page_header(get_raw_page('t', 0));
    TRUNCATE t; ${AGE}; DROP TABLE t; ${SETUP};
    ${['10, 407', '408, 408', '409, 773', '774, 774', '775, 5000']
      .map((range) => `INSERT INTO t SELECT generate_series(${range}), 0; ${SIZE}`)
      .join(';')};
    ${[734, 733, 368, 367]
      .map((n) => `DELETE FROM t WHERE id > ${n}; VACUUM FULL t; ${SIZE}`)
      .join(';')};
    CREATE INDEX ON t (id); ${SIZE};
    SELECT pg_stat_force_next_flush(); ${COUNTS}; SELECT pg_stat_reset(); ${COUNTS};
    BEGIN; CREATE TABLE u (n int); TRUNCATE u; ${MODES}; SAVEPOINT s; TRUNCATE u; ${MODES}; COMMIT;
    BEGIN; TRUNCATE u; ${MODES}; ROLLBACK; DROP TABLE u;
    BEGIN; SAVEPOINT s; CREATE TABLE u (n int); RELEASE s; TRUNCATE u; ${MODES};
    SAVEPOINT r; TRUNCATE u; RELEASE r; ${MODES}; ROLLBACK;
    BEGIN; CREATE TABLE u (n int UNIQUE); ${HAS_SHARE}; COMMIT;
    BEGIN; ALTER TABLE u ADD PRIMARY KEY (n); ${HAS_SHARE}; COMMIT;
    INSERT INTO u VALUES (1); INSERT INTO t VALUES (0, 0);
    CREATE TABLE w (n int PRIMARY KEY); SELECT n FROM w WHERE n = 1;
    SELECT pg_stat_force_next_flush();
    SELECT pg_stat_reset_single_table_counters('u'::regclass); ${COUNTS} ORDER BY relname;
    SELECT pg_stat_reset_single_table_counters(relid) FROM pg_stat_user_tables; ${COUNTS};
    SELECT seq_scan, idx_scan FROM pg_stat_user_tables WHERE relname = 'w';
    TABLE pg_prepared_xacts; TABLE pg_stat_progress_vacuum`;
  writeSteps([{ a: script }]);
  const { transcript } = simulate((await loadScenarioFile(file)).runs[0]);
  expect(transcript).toHaveLength(`${SETUP};${script}`.split(';').length);

  const real = await PGlite.create({ extensions: { pageinspect } });
  const parsers = Object.fromEntries([16, 20, 21, 23].map((type) => [type, (text) => text]));
  for (const { sql, result } of transcript) {
    const { rows, fields } = await real.query(sql, [], { rowMode: 'array', parsers });
    expect.soft(result?.rows ?? [], sql).toEqual(rows);
    // The steps run on version 18, and PGlite is version 19.
    const added = sql.includes('pg_stat_progress_vacuum') ? ['mode', 'started_by'] : [];
    expect
      .soft([...(result?.columns.map(({ name }) => name) ?? []), ...added])
      .toEqual(fields.map(({ name }) => name));
  }
  await real.close();
});

it('reads the statistics again after pg_stat_clear_snapshot', () =>
  runSteps([
    { a: `BEGIN; ${COUNTS}` },
    { b: 'INSERT INTO t VALUES (10, 0)' },
    { a: 'SELECT n_tup_ins FROM pg_stat_user_tables', expect: 9 },
    { a: 'SELECT pg_stat_clear_snapshot()' },
    { a: 'SELECT n_tup_ins FROM pg_stat_user_tables', expect: 10 },
  ]));

it('shows an index as invalid until its concurrent build ends', () => {
  const c = 'SELECT count(*) FROM pg_index WHERE NOT indisvalid';
  return runSteps([
    { a: 'BEGIN; UPDATE t SET v = 1' },
    { b: 'CREATE INDEX CONCURRENTLY ON t (v)' },
    { c, expect: 1 },
    { a: 'COMMIT' },
    { c, expect: 0 },
  ]);
});

it('shares an exported snapshot, and keeps its rows, until the transactions end', async () => {
  const adopt = "SET TRANSACTION SNAPSHOT '000003EA-00000001-1'";
  const begin = 'BEGIN ISOLATION LEVEL REPEATABLE READ';
  const count = 'SELECT count(*) FROM t';
  const out = await runSteps([
    { b: 'BEGIN; INSERT INTO t VALUES (10, 0); SELECT pg_export_snapshot()' },
    { e: 'BEGIN; SAVEPOINT s; SELECT pg_export_snapshot()' },
    { a: 'DELETE FROM t WHERE id < 5; VACUUM t' },
    { c: `${begin}; ${adopt}` },
    { f: `BEGIN; ${adopt}` },
    { g: `${BEGIN}; ${adopt}` },
    { b: 'COMMIT' },
    { a: 'VACUUM t' },
    { c: count, expect: 9 },
    { c: adopt },
    { c: 'ROLLBACK' },
    { c: count, expect: 6 },
    { d: `${begin}; ${adopt}` },
  ]);
  expect(out).toMatch(
    /a subtransaction.*must have isolation.*non-serializable.*before any query.*does not exist/s,
  );
});

it('remarks on scans only if the query selects them', async () => {
  const a = 'ALTER TABLE t ADD w int; SELECT 2 * count(*) FROM pg_stat_user_tables';
  expect(await runSteps([{ a }])).not.toContain('scan');
});

it.each([
  [`CHECKPOINT; VACUUM t; ${AGE}`, 'relfrozenxid of t'],
  [`INSERT INTO t SELECT -generate_series(1, 500), 0; ${SIZE}`, 'several leaves'],
  [`${BEGIN}; UPDATE t SET v = 1 WHERE id IN (1, 2, 3); ${LOCKS}`, 'SIReadLock'],
  ['BEGIN; SELECT pg_stat_reset()', 'pg_stat_reset while'],
  ["BEGIN; SELECT pg_stat_reset_single_table_counters('t'::regclass)", 'counters while'],
  [
    `INSERT INTO t SELECT generate_series(10, 5000), 0; ${SIZE} FROM generate_series(1, 700)`,
    'this much work',
  ],
])('refuses %s', async (a, words) => {
  expect(await runSteps([{ a }], 2)).toContain(words);
});
