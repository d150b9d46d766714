/** Runs each paragraph of commands.sql as steps and on PGlite, and compares all answers. */
import { readFileSync } from 'node:fs';
import { messages, PGlite, protocol } from '@electric-sql/pglite';
import { pageinspect } from '@electric-sql/pglite/contrib/pageinspect';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { formatProblem, loadScenario } from '../../../../src/index.ts';
import { simulate } from '../../../../src/run/simulate.ts';
import { loadSteps } from '../../../../src/workers/load-steps.ts';

const SCRIPTS = readFileSync(new URL('commands.sql', import.meta.url), 'utf8').split('\n\n');
const real = new PGlite({ extensions: { pageinspect } });
beforeAll(() => Promise.all([loadSteps(), real.waitReady]), 120_000);
afterAll(() => real.close());

function runSteps(...steps: object[]) {
  const servers = { pg1: {}, pg2: { standby_of: 'pg1' } };
  const sessions = steps.some((step) => 'standby' in step) ? { standby: 'pg2' } : undefined;
  const loaded = loadScenario(JSON.stringify({ servers, sessions, steps }));
  if (!loaded.ok) throw new Error(formatProblem(loaded.problems[0]!));
  const result = simulate(loaded.runs[0]!, { isBrief: true });
  if ('refused' in result) throw new Error(formatProblem(result.refused[0]!));
  expect(result.lawsBroken).toEqual([]);
  return result.transcript!;
}

async function askPostgres(sql: string): Promise<string> {
  const reply = await real.execProtocol(protocol.serialize.query(sql), { throwOnError: false });
  return reply.messages
    .flatMap((each) => {
      if (each instanceof messages.DataRowMessage) return each.fields.join();
      if (each instanceof messages.CommandCompleteMessage) return each.text;
      if (each.name !== 'error' && each.name !== 'notice') return [];
      const { severity, code, message, detail, hint, position } = each as messages.DatabaseError;
      // Steps are parsed as by PostgreSQL 18, which keeps no position for the column of an index.
      const isNewIn19 = code === '42703' && sql.startsWith('CREATE INDEX');
      const place = position && !isNewIn19 ? Number(position) - 1 : undefined;
      return [severity, code, message, detail, hint, place].join();
    })
    .join(' | ');
}

async function compareScript(script: string): Promise<void> {
  await real.exec('ROLLBACK; RESET ALL');
  await real.exec('DROP SCHEMA public CASCADE; CREATE SCHEMA public');
  const differences: string[] = [];
  for (const { sql, notices, error, result, tag, refusal } of runSteps({ a: script })) {
    const reports = [...notices, ...(error ? [error] : [])].map((each) =>
      [each.severity, each.sqlstate, each.message, each.detail, each.hint, each.position].join(),
    );
    const ours =
      refusal ?? [...reports, ...(result?.rows ?? []), ...(tag ? [tag] : [])].join(' | ');
    const theirs = await askPostgres(sql);
    if (ours !== theirs) differences.push(`${sql}\n  pgherd: ${ours}\n  PGlite: ${theirs}`);
    if (refusal) break;
  }
  expect(differences.join('\n')).toBe('');
}

it.each(SCRIPTS.map((script) => [script.slice(3, script.indexOf('\n')), script]))(
  'agrees with PostgreSQL on %s',
  (_, script) => compareScript(script),
);

it.each([
  ['CREATE OR REPLACE RULE r AS ON INSERT TO t DO NOTHING', 'CREATE RULE'],
  ['CREATE MATERIALIZED VIEW v AS SELECT 1', 'CREATE MATERIALIZED VIEW'],
  ['CREATE TABLE t (a int) PARTITION BY RANGE (a)', 'CREATE TABLE with PARTITION BY'],
  ['CREATE TABLE t (a int UNIQUE DEFERRABLE)', 'DEFERRABLE constraints'],
  ['ALTER TABLE t ALTER a TYPE text', 'ALTER TABLE ... ALTER COLUMN TYPE'],
  ['EXPLAIN SELECT 1', 'EXPLAIN'],
])('refuses %s by name', (sql, name) => {
  expect(runSteps({ a: sql })[0]!.refusal).toContain(`support ${name} in steps`);
});

it('rejects on a standby what utility.c and variable.c reject', () => {
  const standby = `VACUUM t; ANALYZE t; TRUNCATE t; BEGIN READ WRITE;
    BEGIN ISOLATION LEVEL SERIALIZABLE; BEGIN; LOCK t IN ROW EXCLUSIVE MODE; LOCK t; END;
    CHECKPOINT`;
  const [, ...entries] = runSteps({ a: 'CREATE TABLE t (a int)' }, { standby });
  expect(entries.map(({ tag, error }) => tag ?? error?.message)).toEqual([
    'cannot execute VACUUM during recovery',
    'cannot execute ANALYZE during recovery',
    'cannot execute TRUNCATE TABLE in a read-only transaction',
    'cannot set transaction read-write mode during recovery',
    'cannot use serializable mode in a hot standby',
    'BEGIN',
    'LOCK TABLE',
    'cannot execute LOCK TABLE during recovery',
    'ROLLBACK',
    'CHECKPOINT',
  ]);
});

const TWO_ROWS = 'CREATE TABLE t (id int, v int); INSERT INTO t VALUES (1, 0), (2, 0)';
const SERIALIZABLE = 'BEGIN ISOLATION LEVEL SERIALIZABLE';

// Ports and Grittner, VLDB 2012, section 4.2: only a conflict out makes the snapshot unsafe.
it.each([
  ['keeps a safe snapshot', 'SELECT 1', '0'],
  ['replaces an unsafe snapshot', 'UPDATE t SET v = 2 WHERE id = 2', '3'],
])('DEFERRABLE waits for writers, and %s', (_, sql, sum) => {
  const report = runSteps(
    {
      a: `${TWO_ROWS}; CREATE TABLE u (v int); ${SERIALIZABLE}; TABLE t; INSERT INTO u VALUES (1)`,
    },
    { b: `${SERIALIZABLE}; ${sql}; COMMIT` },
    { c: `${SERIALIZABLE} READ ONLY DEFERRABLE; SELECT sum(v) + (SELECT count(*) FROM u) FROM t` },
    { a: 'COMMIT' },
  ).at(-2);
  expect(report).toMatchObject({
    endedInStep: 3,
    result: { rows: [[sum]] },
    waits: [{ event: 'IPC.SafeSnapshot', blockers: ['a'] }],
  });
});

it.each([
  ['CREATE INDEX ON t (v)', 3, 3],
  ['CREATE INDEX CONCURRENTLY ON t (v)', 3, 2],
  ['ALTER TABLE t SET (fillfactor = 50)', 1, 2],
  ['CREATE TABLE c (id int REFERENCES t)', 3, 3],
  ['ALTER TABLE t ADD w int', 3, 3],
  ['ANALYZE t', 1, 2],
])('%s waits and blocks as the manual says', (b, ...ends) => {
  const a = `${TWO_ROWS}; ALTER TABLE t ADD PRIMARY KEY (id); BEGIN; DELETE FROM t`;
  const entries = runSteps({ a }, { b }, { c: 'INSERT INTO t VALUES (3)' }, { a: 'COMMIT' });
  expect(entries.slice(-3, -1).map(({ tag, endedInStep }) => tag && endedInStep)).toEqual(ends);
});

it("checks for deadlocks after the session's own deadlock_timeout", () => {
  const entries = runSteps(
    { a: `${TWO_ROWS}; SET deadlock_timeout = '5s'; BEGIN; DELETE FROM t WHERE id = 1` },
    { b: "SET deadlock_timeout = '1min'; BEGIN; DELETE FROM t WHERE id = 2" },
    { a: 'DELETE FROM t' },
    { b: 'DELETE FROM t' },
    { wait: '5s' },
  );
  expect(entries.slice(-2).map(({ tag, error }) => tag ?? error?.sqlstate)).toEqual([
    '40P01',
    'DELETE 1',
  ]);
});

it.each([
  'SELECT 1',
  'ANALYZE t',
  'VACUUM t',
  'VACUUM FULL t',
  'CREATE INDEX ON t (id)',
  'ANALYZE t; TRUNCATE t; INSERT INTO t VALUES (1), (2)',
  'INSERT INTO t SELECT generate_series(3, 1000); ANALYZE t',
])('after %s, separate rows conflict only if PostgreSQL scans the table', async (sql) => {
  const setup = `CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (1), (2); ${sql}`;
  await compareScript(setup);
  const plan = await askPostgres('EXPLAIN DELETE FROM t WHERE id = 1');
  const entries = runSteps(
    { a: `${setup}; ${SERIALIZABLE}; DELETE FROM t WHERE id = 1` },
    { b: `${SERIALIZABLE}; DELETE FROM t WHERE id = 2; COMMIT` },
    { a: 'COMMIT' },
  );
  expect(entries.at(-1)!.error?.sqlstate).toBe(plan.includes('Seq Scan') ? '40001' : undefined);
});

it('drops the precision in a cast, and protects a table that a cursor reads through a view', () =>
  compareScript(`CREATE TABLE t (n numeric(5, 1)); CREATE TABLE c AS SELECT n::numeric FROM t;
    INSERT INTO c VALUES (1.26); TABLE c; CREATE VIEW v AS SELECT n FROM t;
    BEGIN; DECLARE k CURSOR FOR SELECT * FROM v; TRUNCATE t; ROLLBACK`));

it.each([
  `${SERIALIZABLE}; SELECT * FROM (TABLE t) s WHERE id = 1`,
  'CREATE TABLE c AS WITH s AS (SELECT id, 1 / (id - 1) AS q FROM t) SELECT q FROM s WHERE id <> 1',
  'BEGIN; DECLARE k SCROLL CURSOR FOR SELECT xmax FROM t',
  "SELECT replace(repeat('a', 30000), 'a', repeat('b', 30000))",
])('refuses what it cannot answer exactly: %s', (sql) => {
  expect(runSteps({ a: `${TWO_ROWS}; ${sql}` }).at(-1)!.refusal).toMatch(/does not support/);
});
