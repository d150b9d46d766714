/** What an import leaves out reaches the judge as a gap, unless it is harmless. */
import { expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { importWithAccounts } from '../../src/import/folder/outcome.ts';
import { loadScenario } from '../../src/index.ts';
import { gapsOfDesign } from '../../src/scenario/lint/gaps.ts';
import { unreadOf } from '../../src/scenario/unread.ts';
import { Workspace } from './harness.ts';
import { logOf } from './shapes/application.ts';

const work = new Workspace();
type Files = Record<string, string>;

const SCHEMA = 'CREATE TABLE t (id int PRIMARY KEY, a int);';
const WRITE = { query: 'UPDATE t SET a = $1 WHERE id = $2', calls: 500, total_exec_time: 100 };

const running = (query: string, calls = 20, total_exec_time = 0.01): Files => ({
  'schema.sql': SCHEMA,
  'top.json': JSON.stringify([WRITE, { query, calls, total_exec_time }]),
});
const patroni = (dcs: object): Files => ({
  'patroni.yml': stringify({ scope: 's', name: 'a', etcd3: { host: 'e' }, bootstrap: { dcs } }),
});
const logged = (first: string): Files => ({
  'schema.sql': SCHEMA,
  log: logOf([
    [first],
    ...Array.from({ length: 40 }, (_, n) => [`SELECT a FROM t WHERE id = ${n}`]),
  ]),
});
const conf = (line: string): Files => ({ 'postgresql.conf': `work_mem = 9MB\n${line}\n` });

async function valuesOf(files: Files) {
  const { scenario } = await importWithAccounts({
    files: Object.entries(files).map(([name, text]) => ({ name, text })),
    ...{ folders: [], urls: [], name: 'test', schemaFile: null, top: 50 },
    ...{ periodSeconds: 10, sampleSeconds: null, interrupted: new AbortController().signal },
    check: async () => ({ problems: [], warnings: [] }),
  });
  return parse(scenario);
}

/** Returns a small scenario with the `unread` section that the files give. */
async function scenarioWith(files: Files, more = {}): Promise<string> {
  const { unread } = await valuesOf(files);
  const workload = { clients: { app: { count: 2, rate: '50/s', run: 'select-only' } } };
  return stringify({ duration: '4s', servers: { pg1: {} }, workload, unread, ...more });
}

test.each<[string, Files, string]>([
  ['asynchronous commits', running('SET synchronous_commit = off'), 'loss'],
  ['those of one session', running('SET synchronous_commit TO $1', 1), 'loss'],
  ['those of some transactions', running('SET LOCAL synchronous_commit = local'), 'loss'],
  ['those in a log', logged('SET synchronous_commit = off'), 'loss'],
  ['a timeout', running("SET statement_timeout = '1s'"), 'errors'],
  ['an isolation level', running('SET default_transaction_isolation = serializable'), 'errors'],
  ['a lock', running('LOCK TABLE t IN ACCESS EXCLUSIVE MODE'), 'waits'],
  ['TRUNCATE', running('TRUNCATE t'), 'waits'],
  ['a costly COPY', running('COPY t FROM STDIN', 20, 50), 'work'],
  ['a costly setting', conf('log_statement_stats = on'), 'work'],
  ['a slot', patroni({ slots: { cdc: { type: 'physical' } } }), 'space'],
  ['a slot under its former key', patroni({ permanent_slots: { cdc: {} } }), 'space'],
  ['a slow rebuild', patroni({ postgresql: { basebackup: { 'max-rate': '9M' } } }), 'rebuild'],
  ['an included file', { 'schema.sql': `${SCHEMA}\n\\i triggers.sql\n` }, 'plan'],
])('a gap is stored for %s', async (_, files, outcome) => {
  expect(unreadOf(await valuesOf(files)).flatMap(({ affects }) => affects)).toEqual([outcome]);
});

test('`options` that a pooler ignores are a gap only once a client has some', async () => {
  const ini = '[pgbouncer]\nignore_startup_parameters = extra_float_digits,options\n';
  const values = await valuesOf({ 'pgbouncer.ini': ini });
  expect(unreadOf(values)).toEqual([]);
  values.workload.clients.app.options = '-c lock_timeout=1s';
  expect(unreadOf(values)).toMatchObject([{ when: 'client_options' }]);
});

test.each<[string, Files]>([
  ['a name', running("SET application_name = 'shop'")],
  ['synchronous commits', running('SET synchronous_commit = on')],
  ["pg_dump's timeout", running('SET statement_timeout = 0')],
  ["pg_dump's snapshot", running('SET TRANSACTION ISOLATION LEVEL REPEATABLE READ, READ ONLY')],
  ["pg_dump's lock", running('LOCK TABLE t IN ACCESS SHARE MODE')],
  ['monitoring', running('SELECT * FROM pg_stat_activity', 20, 50)],
  ['a migration', running('ALTER TABLE t ADD b int', 1, 900)],
  ['a cheap COPY', running('COPY t FROM STDIN', 20, 0.5)],
  ['a harmless setting', conf('log_statement = ddl')],
])('no gap is stored for %s', async (_, files) => {
  expect(unreadOf(await valuesOf(files))).toEqual([]);
});

test('a setting whose cost has a bound is kept, so that each run applies it', async () => {
  expect((await valuesOf(conf('log_statement = all'))).postgresql.log_statement).toBe('all');
});

test('the missing share of the load bounds the error', async () => {
  const files = running('COPY t FROM STDIN', 20, 300);
  const run = async (limit: number) => {
    const text = await scenarioWith(files, { slo: [`latency.p50 < ${Math.round(limit * 1e6)}us`] });
    return (await work.pgherd('run', work.write('share.yaml', text))).status;
  };
  work.write('plain.yaml', await scenarioWith(files));
  const median = Number((await work.metrics('plain.yaml'))['latency.p50']);
  // The server did four times the work of the scenario.
  expect(await run(3 * median)).toBe(3);
  expect(await run(5 * median)).toBe(0);
});

test("a design keeps the gaps of the clients, and closes the cluster's", async () => {
  const files = { ...running('SET synchronous_commit = off'), ...conf("include 'more.conf'") };
  const { scenario } = loadScenario(await scenarioWith(files)).runs[0]!;
  expect(scenario.gaps.length).toBeGreaterThan(1);
  expect(gapsOfDesign(scenario, scenario).map(({ subject }) => subject)).toEqual([
    'unread.synchronous_commit',
  ]);
});
