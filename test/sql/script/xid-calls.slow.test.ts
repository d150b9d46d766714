/** The expected counts, sizes and errors are those of PostgreSQL 15. */
import { describe, expect, test } from 'vitest';
import type { Server } from '../../../src/postgres/server.ts';
import { simulate } from '../../../src/run/simulate.ts';
import type { PlanRequest } from '../../../src/sql/compile/request.ts';
import { ask } from '../../../src/sql/planner/ask.ts';
import { planningServer } from '../../helpers/planning-server.ts';
import { load } from '../../scenario/support.ts';

const pglite = planningServer();

const SCHEMA = 'CREATE TABLE t (id int PRIMARY KEY); CREATE SEQUENCE s; CREATE SEQUENCE z';

/** Runs a script once, at 1 s, on the primary `pg1` or its standby `pg2`. */
async function run(script: string, schema: boolean, connect = 'pg1', more: object = {}) {
  const text = JSON.stringify({
    duration: '4s',
    warmup: '0s',
    servers: { pg1: {}, pg2: { standby_of: 'pg1' } },
    workload: {
      ...(schema && { schema: SCHEMA, statistics: { t: { rows: 10 } } }),
      transactions: { it: script },
      clients: { app: { at: '1s', run: 'it', connect } },
    },
    ...more,
  });
  const requests: PlanRequest[] = [];
  load(text, { plans: (request) => void requests.push(request) });
  const planned = requests[0] && (await ask(pglite(), requests[0]));
  const loaded = load(text, { plans: () => planned });
  expect(loaded.warnings.filter(({ gap }) => gap !== undefined)).toEqual([]);
  let primary!: Server;
  const result = simulate(loaded.runs[0]!, {
    onBuilt: ({ observed }) => (primary = observed.instances[0]!.server),
  });
  if ('refused' in result) throw new Error(JSON.stringify(result.refused));
  const records = (kind: string) => primary.wal.counts.of(kind).records;
  return {
    metrics: result.metrics,
    sequence: records('Sequence/LOG'),
    commits: records('Transaction/COMMIT'),
  };
}

const times = (count: number, sql: string) => `\\repeat ${count}\n${sql}\n\\endrepeat\n`;

describe.each([
  ['without a schema', false, (call: string) => `SELECT ${call};`],
  ['with a schema', true, (call: string) => `SELECT ${call};`],
  ['in a routine', true, (call: string) => `DO $$ BEGIN PERFORM ${call}; END $$;`],
])('%s', (_, schema, calling) => {
  const next = calling("nextval('s')");

  test.each([
    ['values 1, 34 and 67 are logged', times(67, next), 3],
    ['value 66 is not', times(66, next), 2],
    [
      'each sequence counts for itself',
      next + calling("nextval('z')") + calling("nextval('public.s')"),
      2,
    ],
    [
      'setval is logged, and so is the next value',
      next + calling("setval('s', 9)") + next + next,
      3,
    ],
  ])('%s', async (_, script, records) => {
    expect(await run(script, schema)).toMatchObject({ sequence: records, commits: records });
  });

  test('a transaction with an ID writes one commit record', async () => {
    const calls = calling('txid_current()') + calling('pg_current_xact_id()');
    expect((await run(`${calls} BEGIN; ${calls} COMMIT;`, schema)).commits).toBe(3);
  });

  test.each([
    ['txid_current()', 0],
    ["nextval('s')", 1],
    ["setval('s', 1)", 1],
  ])('%s fails on a standby, and %i times under READ ONLY', async (call, errors) => {
    const failures = async (script: string, server: string) =>
      (await run(script, schema, server)).metrics['transactions.it.errors.25006'] ?? 0;
    expect(await failures(calling(call), 'pg2')).toBe(1);
    expect(await failures(`BEGIN READ ONLY; ${calling(call)} COMMIT;`, 'pg1')).toBe(errors);
  });
});

test('the first value after a checkpoint is logged', async () => {
  const script = "SELECT nextval('s');\n\\sleep 40s\nSELECT nextval('s');";
  const logged = async (checkpoint_timeout: string) =>
    (await run(script, false, 'pg1', { duration: '45s', postgresql: { checkpoint_timeout } }))
      .sequence;
  expect([await logged('1h'), await logged('30s')]).toEqual([1, 2]);
});

test.each([
  ['txid_current()', true],
  ['1', false],
])('an idle transaction that has selected %s holds the horizon: %s', (call, holds) => {
  const { runs } = load(`
duration: 4s
warmup: 0s
servers: {pg1: {}}
workload:
  transactions:
    pay: {builtin: simple-update}
    idle: "BEGIN; SELECT ${call};\\n\\\\sleep 3s\\nCOMMIT;"
  clients: {app: {count: 1, rate: 100/s, run: pay}, job: {at: 0.5s, run: idle}}`);
  const result = simulate(runs[0]!);
  if ('refused' in result) throw new Error('refused');
  expect(result.metrics['servers.pg1.xmin_horizon.age.max']! > 2.5).toBe(holds);
});

test.each([
  ['SELECT txid_current()', false],
  ["SELECT txid_current(), pg_notify('a', 'b')", false],
  ["SELECT nextval('s')", true],
])('the commit of %s waits for a synchronous standby: %s', async (script, waits) => {
  const postgresql = { synchronous_standby_names: 'pg2' };
  const faults = [{ at: '0.5s', crash: 'pg2' }];
  const { metrics } = await run(script, false, 'pg1', { postgresql, faults });
  expect(metrics['transactions.it.latency.count'] ?? 0).toBe(waits ? 0 : 1);
});
