/** The gaps that warnings declare, which decide whether a check may pass. */
import { expect, test } from 'vitest';
import { formatProblem, loadScenario } from '../../../src/run/index.ts';
import { gapNameOf } from '../../../src/scenario/lint/warning-names.ts';
import { readScripts } from '../../../src/scenario/scripts.ts';
import type { PlanRequest } from '../../../src/sql/compile/request.ts';
import { ask } from '../../../src/sql/planner/ask.ts';
import type { SqlGap } from '../../../src/sql/script/problem.ts';
import { planningServer } from '../../helpers/planning-server.ts';

const pglite = planningServer();

const TABLE = 'CREATE TABLE t (id int PRIMARY KEY, body text);';
const WRITE = "UPDATE t SET body = 'x' WHERE id = 1";
const VECTORS = 'CREATE EXTENSION vector; ALTER TABLE t ADD v vector(3);';
const procedure = (body: string) =>
  `CREATE PROCEDURE p() LANGUAGE plpgsql AS $$ BEGIN ${body}; END $$`;

/** Returns the gaps of all warnings about a script on the table `t` and the rest of `schema`. */
async function gapsOf(script: string, schema: string): Promise<SqlGap[]> {
  const text = JSON.stringify({
    duration: '1s',
    servers: { main: {} },
    workload: {
      schema: `${TABLE}\n${schema};`,
      statistics: { t: { rows: 1000 } },
      transactions: { it: script },
      clients: { app: { count: 1, connect: 'main', run: 'it' } },
    },
  });
  const requests: PlanRequest[] = [];
  loadScenario(text, { plans: (request) => void requests.push(request) });
  const planned = await ask(await pglite(), requests[0]!);
  if (!planned.ok) throw new Error(JSON.stringify(planned.errors));
  const loaded = loadScenario(text, { plans: () => planned });
  if (!loaded.ok) throw new Error(loaded.problems.map(formatProblem).join('\n'));
  const parsed = readScripts(loaded.scenario).get('it');
  if (!parsed?.ok) throw new Error('the script was refused');
  const ofSql = [...(planned.answer.warnings ?? []), ...parsed.program.warnings];
  const ofCommits = loaded.warnings.filter(({ why }) => why.includes('commits are not counted'));
  return [...ofSql, ...ofCommits].map(({ gap }) => gap);
}

test.each<[script: string, schema: string, gaps: SqlGap[]]>([
  ["SET application_name = 'a'; SET TIME ZONE 'UTC'", '', ['none', 'none']],
  ['SET enable_seqscan = off', '', ['plan']],
  ['SET synchronous_commit = $1; SET lock_timeout = $1', '', ['durability', 'errors']],
  ['SELECT pg_advisory_xact_lock($1)', '', ['waits']],
  ['SELECT pg_sleep($1); SELECT txid_current(), random()', '', ['work']],
  ['SELECT CASE WHEN pg_is_in_recovery() THEN 0 ELSE txid_current() END', '', ['overstated']],
  ["SELECT setval('s', (SELECT max(id) FROM t WHERE id > 0))", 'CREATE SEQUENCE s', []],
  ["INSERT INTO t SELECT nextval('s') FROM t", 'CREATE SEQUENCE s', []],
  ['SELECT pg_stat_reset(); SELECT pg_stat_reset_slru(NULL)', '', ['plan']],
  ["SELECT get_raw_page('t', 0)", 'CREATE EXTENSION pageinspect', ['work']],
  ['SELECT uuid_generate_v4()', 'CREATE EXTENSION "uuid-ossp"', []],
  ['CALL p()', procedure("PERFORM set_config('app.user', 'a', true)"), []],
  ['CALL p()', procedure("PERFORM set_config('enable_seqscan', 'off', true)"), ['plan']],
  ['SELECT crypt(body, body) FROM t WHERE id = 1', 'CREATE EXTENSION pgcrypto', ['work']],
  ['ALTER TABLE t DISABLE TRIGGER ALL', '', ['overstated']],
  ['CALL p()', procedure("EXECUTE 'DELETE FROM t'"), ['work', 'durability']],
  [`CALL p(); ${WRITE}`, procedure("EXECUTE 'DELETE FROM t'"), ['work']],
  ['CALL p()', procedure('LOCK t; SET search_path = public'), ['waits', 'none']],
  [WRITE, 'ALTER TABLE t SET UNLOGGED', ['durability']],
  [
    WRITE,
    "ALTER ROLE a SET timezone = 'UTC'; ALTER SYSTEM SET fsync = off",
    ['none', 'corruption'],
  ],
  [WRITE, `CREATE EXTENSION pgaudit; ${VECTORS}`, ['none']],
  [WRITE, `${VECTORS} CREATE INDEX ON t USING hnsw (v vector_l2_ops)`, ['plan']],
])('%s, with the schema "%s"', async (script, schema, gaps) => {
  expect(await gapsOf(script.replaceAll('; ', ';\n'), schema)).toEqual(gaps);
});

test('a routine is read beyond an expression whose value is unknown, and dynamic SQL', async () => {
  const body = "DECLARE n int; BEGIN n := count(*) FROM t; EXECUTE 'SELECT 1'; LOCK t; END";
  const gaps = await gapsOf('CALL p()', procedure(body));
  expect(gaps).toEqual(expect.arrayContaining(['work', 'waits']));
});

test.each([
  ['SELECT * FROM f()', true],
  ['SELECT x FROM public.f()', true],
  ['SELECT r.* FROM t, LATERAL f() r WHERE id = 1', true],
  ['SELECT (f()).*', true],
  ['SELECT sum(x) AS x FROM f()', false],
  ['SELECT * FROM (SELECT id AS x FROM t ORDER BY id, abs(id) LIMIT 1) s', false],
])('a key that \\gset takes from %s leaves a gap: %s', async (query, isGap) => {
  const schema = "CREATE FUNCTION f(OUT x int, OUT y int) LANGUAGE sql AS 'SELECT 1, 2'";
  const gaps = await gapsOf(`${query} \\gset\nSELECT body FROM t WHERE id = :x;`, schema);
  expect(gaps.includes('plan')).toBe(isGap);
});

test("a gap is named for its object, whatever the warning's words", () => {
  const warning = { what: 'a routine', object: { kind: 'function', name: 'audit' } };
  expect(gapNameOf(warning as never)).toBe('function-audit');
});
