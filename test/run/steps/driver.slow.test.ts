import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { loadScenarioFile } from '../../../src/plans.ts';
import { simulate } from '../../../src/run/simulate.ts';
import { temporaryFolder } from '../../helpers/folder.ts';
import { pgherdInProcess } from '../../helpers/in-process.ts';

const folder = temporaryFolder();
const file = join(folder, 'steps.yaml');

const OPENING = `servers: {pg1: {}, pg2: {standby_of: pg1}}
steps:
- a: CREATE TABLE t (v int); INSERT INTO t VALUES (1)`;

function runSteps(rest: string, [command, ...flags] = ['run']) {
  writeFileSync(file, OPENING + rest);
  return pgherdInProcess([command, file, ...flags]);
}

async function expectToPass(rest: string): Promise<string> {
  const { status, out, err } = await runSteps(rest);
  expect(status, out + err).toBe(0);
  return out;
}

it('leaves a blocked statement pending, and queues its session behind it', async () => {
  const out = await expectToPass(`
- a: BEGIN; UPDATE t SET v = 2
- {b: UPDATE t SET v = v + 1, expect: {waiting: true, tag: UPDATE 1}}
- {b: TABLE t, expect: 3}
- a: COMMIT`);
  expect(out).toContain('-- b waits for a (a row lock) until step 5.');
  expect(out).toMatch(/COMMIT\nCOMMIT\n-- Step 3 of b ends.*\nUPDATE 1\n/);
  expect(out).not.toMatch(/latency|cost|warning/);
});

it('fails the transaction after a syntax error, and keeps the session', () =>
  expectToPass(`
- {a: BEGIN; SELEC 1, expect: {error: 42601}}
- {a: TABLE t, expect: {error: 25P02}}
- {a: SELEC 1, expect: {error: 42601}}
- {a: COMMIT, expect: {tag: ROLLBACK}}
- {a: SELECT pg_sleep(5), expect: {waiting: false}}`));

it.each(['crash', 'power_off'])('reconnects after a %s', (fault) =>
  expectToPass(`
- ${fault}: pg1
- {a: TABLE t, expect: {error: 08006}}
- {a: TABLE t, expect: {error: 08001}}
- heal: all
- wait: 1min
- {a: TABLE t, expect: 1}`),
);

it('says what is still waiting at the end', async () => {
  const out = await expectToPass(`
- partition: [pg1, pg2]
- {a: UPDATE t SET v = 2, expect: waiting}
- {pg2: TABLE t, expect: 1}
postgresql: {synchronous_standby_names: pg2}`);
  expect(out).toContain('step 3 of a still waits for a synchronous standby');
});

it('says that replay waits, until a recovery conflict ends the session', async () => {
  const out = await expectToPass(`
- pg2: BEGIN ISOLATION LEVEL REPEATABLE READ; TABLE t
- a: UPDATE t SET v = 2; VACUUM t
- wait: 30s
- {pg2: TABLE t, expect: {error: 40001}}
- {pg2: TABLE t, expect: 2}`);
  expect(out).toMatch(/replay is waiting for the transaction of pg2.*FATAL.*DETAIL.*Succeeded/s);
});

it.each(['pg_stat_activity', 'pg_locks'])('pgherd at names the session in %s', async (view) => {
  const { out } = await runSteps('; BEGIN; LOCK t', ['at', '1s', view]);
  expect(out).toMatch(/ 1001 +a /);
});

it('runs beside a workload and under Patroni', async () => {
  const out = await expectToPass(`
- power_off: pg1
- wait: 1min
- {pg2: UPDATE t SET v = 2, expect: {tag: UPDATE 1}}
patroni: {}
etcd: {members: [{name: e, dedicated: true}]}
workload: {clients: {app: {count: 1, rate: 5/s, connect: pg1}}}`);
  expect(out).toMatch(/^\[1\] a@pg1.*throughput/s);
});

it.each(['2', '[]', '[[1, 1]]', 'null', 'waiting', '{tag: SELECT 2}', '{error: 40001}'])(
  'fails the expectation %s',
  async (expected) => {
    const { status, out } = await runSteps(`\n- {a: TABLE t, expect: ${expected}}`);
    expect(status).toBe(1);
    expect(out).toContain('it returned 1');
  },
);

it.each(['expect: [errors == 0]', 'invariants: [readYourWrites]'])(
  'does not pass %s, which counts only a workload',
  async (check) =>
    expect((await runSteps(`\n- crash: pg1\n- promote: pg2\n${check}`)).status).toBe(3),
);

it('stops at a refusal, and locates it', async () => {
  const { status, out, err } = await runSteps('\n- a: BEGIN; LISTEN x; END\n- b: TABLE t');
  expect(status).toBe(2);
  expect(err).toMatch(/steps.yaml:4:13: .*LISTEN/);
  expect(out).toContain('INSERT 0 1');
  expect(out).not.toMatch(/END|b@/);
});

it.each(['ROLLBACK AND CHAIN', 'COMMIT AND CHAIN', "PREPARE TRANSACTION 'x'"])(
  'refuses %s in a failed transaction, which PostgreSQL would end',
  async (sql) => {
    const { status, out } = await runSteps(`\n- a: BEGIN; SELECT 1 / 0; ${sql}`);
    expect(status).toBe(2);
    expect(out).not.toContain('current transaction is aborted');
  },
);

it('gives every output the same transcript, in which text stays text', async () => {
  const json = join(folder, 'out.json');
  const html = join(folder, 'out.html');
  const flags = ['run', '--json', json, '--html', html];
  const { out } = await runSteps(`\n- a: "SELECT '<img>\\e[2J'"`, flags);
  expect(out).not.toContain('\u001b');
  expect(readFileSync(html, 'utf8')).toContain('&lt;img&gt;');
  expect(readFileSync(html, 'utf8')).not.toContain('<img>');
  const { transcript } = simulate((await loadScenarioFile(file)).runs[0]);
  expect(JSON.parse(readFileSync(json, 'utf8')).runs[0].transcript).toEqual(transcript);
});

it.each([
  'explain',
  'hunt',
  'size',
  'drill',
  'capacity',
  'compare',
  'run --fast',
  'run --precision 2%',
])('%s refuses steps', async (command) => {
  const { status, err } = await runSteps('', command.split(' '));
  expect(err).toMatch(/steps.yaml:2:1: steps: .* cannot use steps/);
  expect(status).toBe(2);
});
