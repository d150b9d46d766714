import { describe, expect, test } from 'vitest';
import { MILLISECOND } from '../../../src/kernel/index.ts';
import { WAIT_EVENTS } from '../../../src/postgres/waits.ts';
import { simulate } from '../../../src/run/simulate.ts';
import { permute } from '../../../src/sql/script/pgbench/permute.ts';
import { answer, FACTS, node, onItems } from '../compile/fixtures.ts';
import { loadScript, runScript, WRITE } from './fixtures.ts';

const clients = { protocol: 'prepared' };
const DUPLICATE = 'INSERT INTO pgbench_branches VALUES (1, 0)';
const pipeline = (...lines: string[]) => ['\\startpipeline', ...lines, '\\endpipeline'].join('\n');

describe('pipelines and compound commands', () => {
  test.each([
    [pipeline(`${WRITE};`, `${WRITE};`), 'ok', 1],
    [pipeline(`${WRITE};`, '\\syncpipeline', `${WRITE};`), 'ok', 2],
    [pipeline(`${WRITE};`, `${DUPLICATE};`, `${WRITE};`), '23505', 0],
    [pipeline(`${DUPLICATE};`, `${WRITE};`, '\\syncpipeline', `${WRITE};`), '23505', 1],
    [pipeline('BEGIN;', `${WRITE};`, 'COMMIT;', `${WRITE};`, `${DUPLICATE};`), '23505', 1],
    [`${pipeline(`${WRITE};`, 'BEGIN;', `${WRITE};`)}\nROLLBACK;`, 'ok', 0],
  ])('%j ends with %s after %i commits', (script, outcome, commits) => {
    const run = runScript(script, { clients });
    expect([run.outcomes, run.commits, run.acknowledgedCommits]).toEqual([
      [outcome],
      commits,
      commits,
    ]);
    expect(run.server.locks.rows.size).toBe(0);
  });

  test.each([
    [`${WRITE} \\; ${WRITE};`, 'ok', 1],
    [`${WRITE} \\; SAVEPOINT a;`, '25P01', 0],
  ])('%j ends with %s after %i commits', (script, outcome, commits) => {
    expect(runScript(script)).toMatchObject({ outcomes: [outcome], commits });
  });

  test('a pipeline takes one round trip', () => {
    const scenario = {
      network: { zones: { a: 'us-east-1', b: 'eu-west-1' } },
      servers: { main: { zone: 'a' } },
    };
    const latency = (script: string) =>
      runScript(script, { clients: { ...clients, zone: 'b' }, scenario }).latencies[0]!;
    const three = 'SELECT 1; SELECT 1; SELECT 1;';
    expect(latency(three) / latency(pipeline(three))).toBeCloseTo(3, 0);
  });

  test.each([
    [pipeline('SELECT 1;'), 'simple', /needs protocol: extended or prepared/],
    ['SELECT 1 \\; SELECT 2;', 'extended', /needs protocol: simple/],
  ])('%j is refused with the %s protocol', (script, protocol, why) => {
    const result = simulate(loadScript(script, { clients: { protocol } }).runs[0]!);
    expect('refused' in result && result.refused[0]!.why).toMatch(why);
  });
});

describe('\\gset and \\aset', () => {
  /** The value of :x after the script, read from the time that the backend sleeps. */
  const x = (script: string) => {
    const workload = { pgbench: { scale: 3 } };
    const { server } = runScript(`${script}\nSELECT pg_sleep(:x / 1000.0);`, { workload });
    return server.waits.total[WAIT_EVENTS.indexOf('Timeout.PgSleep')]! / MILLISECOND;
  };

  test.each([
    ['SELECT aid AS x FROM pgbench_accounts WHERE aid = 40 + 2 \\gset', 42],
    ['SELECT bid AS x FROM pgbench_accounts WHERE aid = 200001 \\gset', 3],
    ['UPDATE pgbench_tellers SET tbalance = 0 WHERE tid = 15 RETURNING bid * 10 AS x \\gset', 20],
    ['SELECT tid AS x FROM pgbench_tellers WHERE tid = 20 + 7 FOR UPDATE \\gset', 27],
    ['SELECT * FROM pgbench_tellers WHERE tid = 21 \\gset t_\n\\set x :t_tid + :t_bid', 24],
    ['SELECT count(*) + max(tid) AS x FROM pgbench_tellers \\gset', 60],
    ['\\set x 4\nSELECT (:x * 1.9)::int AS y, 1 AS x \\gset\n\\set x :x + :y', 9],
    ['SELECT 2 AS a \\; SELECT 3 AS b \\aset\n\\set x :a * :b', 6],
    ['\\set x 7\nSELECT bid AS x FROM pgbench_branches WHERE bid = 99 \\aset', 7],
    ["\\set k 5\nSELECT tid AS x FROM pgbench_tellers WHERE tid = ':k' \\gset", 5],
  ])('%j gives %i', (script, value) => {
    expect(x(script)).toBe(value);
  });

  test('on a schema, RETURNING gives the key of the new row', () => {
    const plan = node('ModifyTable', { ...onItems, Operation: 'Insert', Plans: [node('Result')] });
    const script =
      'INSERT INTO items (owner) VALUES (1) RETURNING id \\gset\nSELECT pg_sleep(:id / 1e9);';
    const { server } = runScript(script, {
      workload: { schema: 'CREATE TABLE items ()' },
      answer: answer([{ generic: plan, custom: [plan] }]),
    });
    expect(server.waits.total[WAIT_EVENTS.indexOf('Timeout.PgSleep')]).toBe(FACTS.items.rows + 1);
  });

  test('\\gset without a row aborts the client', () => {
    const script = 'SELECT bid FROM pgbench_branches WHERE bid = 99 \\gset';
    expect(runScript(script, { clients: { think: '1ms' } }).outcomes).toEqual(['22000 script']);
  });

  test('a guessed value gets a warning once it is used', () => {
    const script = 'SELECT now() AS t, version() AS unused \\gset\nSELECT :t, :t;';
    expect(loadScript(script).warnings.map(({ why }) => why)).toEqual([
      expect.stringContaining('gives :t the value 1'),
    ]);
  });

  test.each([
    ["nextval('s')", 'INSERT INTO pgbench_branches VALUES (:x, 0);', ['plan']],
    ['gen_random_uuid()', '\\set y :x\nSELECT :y;', ['plan']],
    ["nextval('s')", 'SELECT 1;', []],
    ['now()', 'SELECT :x;', []],
    ['sum(bbalance) FROM pgbench_branches', 'SELECT :x;', []],
    ['sum(bbalance) FROM pgbench_branches', '\\if :x > 0\nSELECT 1;\n\\endif', ['plan']],
    ['pg_is_in_recovery()', '\\if :x\nSELECT 1;\n\\endif', ['plan']],
  ])('the guess for %s, followed by %j, leaves the gaps %j', (query, use, gaps) => {
    const { warnings } = loadScript(`SELECT ${query.replace(')', ') AS x')} \\gset\n${use}`);
    expect(warnings.flatMap(({ gap }) => gap ?? [])).toEqual(gaps);
  });
});

describe('workload.variables', () => {
  test('they are set before a script runs, and keep what the script gives them', () => {
    const script =
      '\\if :first\n\\set first false\nSELECT pg_sleep(:pause * :scale / :n);\n\\endif';
    const workload = { variables: { first: true, pause: 0.05, n: 4, scale: 2 } };
    const { server, outcomes } = runScript(script, { workload, clients: { think: '100ms' } });
    expect(outcomes.length).toBeGreaterThan(1);
    expect(server.waits.total[WAIT_EVENTS.indexOf('Timeout.PgSleep')]).toBe(25 * MILLISECOND);
  });

  test('a text is refused', () => {
    const workload = { variables: { table: 'users' } };
    expect(() => loadScript('SELECT 1;', { workload })).toThrow(/variables.table.*a number/);
  });
});

describe('permute', () => {
  // Printed by debug(permute(...)) in pgbench 15.
  test.each([
    [0n, 10n, 0n, 0n],
    [7n, 2n, 5n, 1n],
    [12345n, 1000000n, 42n, 100143n],
    [-3n, 1024n, -1n, 530n],
    [9223372036854775806n, 9223372036854775807n, 5432n, 6490954910556206994n],
    [99n, 100000n, 0n, 85270n],
  ])('permute(%d, %d, %d) is %d', (value, size, seed, expected) => {
    expect(permute(value, size, seed)).toBe(expected);
  });
});
