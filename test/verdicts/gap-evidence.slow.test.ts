/** A gap is decided from what the run did, and a report describes it once. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { plansFor } from '../../src/plans.ts';
import { loadScenario } from '../../src/run/load.ts';
import { simulate } from '../../src/run/simulate.ts';
import { temporaryFolder } from '../helpers/folder.ts';
import { pgherdInProcess } from '../helpers/in-process.ts';

const BASE = { duration: '2s', warmup: '0s', servers: { pg1: {} } };
const load = (run, more = {}) => ({ clients: { app: { count: 4, rate: '50/s', run, ...more } } });
const STANDBY = { servers: { pg1: {}, pg2: { standby_of: 'pg1' } } };

function loaded(keys) {
  const result = loadScenario({ ...BASE, workload: load('simple-update'), ...keys });
  if (!result.ok) throw new Error(JSON.stringify(result.problems));
  return result;
}

const run = (keys) => simulate(loaded(keys).runs[0]);
const openOf = (result) => (result.gaps ?? []).map(({ subject }) => subject);
const unread = (entry) => ({ unread: { x: { what: 'x is unread', fix: 'read it', ...entry } } });

test('logging of writes matters only to a load that writes', () => {
  const postgresql = { log_statement: 'mod' };
  expect(openOf(run({ postgresql, workload: load('select-only') }))).toEqual([]);
  expect(openOf(run({ postgresql }))).toEqual(['postgresql.log_statement']);
});

test('logging leaves only the limits undecided that its cost could break', () => {
  const workload = load('select-only');
  const { metrics } = run({ workload });
  const slo = [1.1, 10].map((times) => `latency.mean < ${1e6 * times * metrics['latency.mean']}us`);
  const result = run({ workload, postgresql: { log_statement: 'all' }, slo });
  expect(result.slo).toMatchObject([{ gaps: ['postgresql.log_statement'] }, { holds: true }]);
});

test('logging that could fill the CPU has no bound', () => {
  const keys = { postgresql: { log_statement: 'all' }, hardware: { db: { cores: 1 } } };
  const at = (rate) =>
    run({
      ...keys,
      warmup: '200ms',
      duration: '600ms',
      workload: load('select-only', { count: 20, rate }),
    });
  const { metrics } = at('2000/s');
  const capacity = metrics['throughput.tps'] / metrics['servers.pg1.cpu.utilization'];
  expect(at(`${Math.round(0.4 * capacity)}/s`).gaps[0].factor).toBeGreaterThan(1);
  expect(at(`${Math.round(capacity)}/s`).gaps[0].factor).toBeUndefined();
});

test('logging leaves errors undecided only if it could make a request time out', () => {
  const slo = ['errors == 0', 'availability > 99%', 'throughput.tps > 10'];
  const openWith = (client) =>
    run({ postgresql: { log_statement: 'all' }, workload: load('select-only', client), slo }).slo;
  const slowest = run({ workload: load('select-only') }).metrics['latency.max'];
  const query_timeout = `${Math.ceil(1.5e6 * slowest)}us`;
  expect(openWith({ shed: { in_flight: 100 } })[0]).toMatchObject({ basis: 'gap' });
  expect(openWith({}).map(({ holds }) => holds)).toEqual([true, true, true]);
  expect(openWith({ query_timeout }).slice(0, 2)).toMatchObject([
    { basis: 'gap' },
    { basis: 'gap' },
  ]);
});

test('the costs of several kinds of logging add up', () => {
  const factorOf = (postgresql) => run({ postgresql }).gaps[0].factor;
  const one = { log_statement: 'all' };
  expect(factorOf({ ...one, log_duration: true })).toBeGreaterThan(1.5 * factorOf(one));
});

test('a write that rolls back counts as a write', () => {
  const undo = 'BEGIN; UPDATE pgbench_accounts SET abalance = 1 WHERE aid = 7; ROLLBACK;';
  const workload = { transactions: { undo }, ...load('undo') };
  expect(openOf(run({ postgresql: { wal_consistency_checking: 'all' }, workload }))).toEqual([
    'postgresql.wal_consistency_checking',
  ]);
});

test('a query that is always false is a gap only if a script may lock its table', async () => {
  const openWith = async (more) => {
    const transactions = { none: 'SELECT * FROM t WHERE false;', ...more };
    const tables = { schema: 'CREATE TABLE t (id int);', statistics: { t: { rows: 10 } } };
    const file = { ...BASE, workload: { ...tables, transactions, ...load('none') } };
    return openOf(simulate(loadScenario(file, { plans: await plansFor(file) }).runs[0]));
  };
  expect(await openWith({})).toEqual([]);
  expect(await openWith({ block: 'BEGIN; LOCK TABLE t; COMMIT;' })).toHaveLength(1);
});

test('exit_on_error matters only if a statement failed', () => {
  const postgresql = { exit_on_error: true };
  expect(openOf(run({ postgresql }))).toEqual([]);
  const failing = { ...postgresql, default_transaction_read_only: true };
  expect(openOf(run({ postgresql: failing }))).toContain('postgresql.exit_on_error');
});

test('old_snapshot_threshold matters only if a snapshot got that old', () => {
  const report = 'BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1;\n\\sleep 70 s\nCOMMIT;';
  const { clients } = load('simple-update', { rate: '1/s' });
  const workload = {
    transactions: { report },
    clients: { ...clients, analyst: { at: '1s', run: 'report' } },
  };
  const openAt = (old_snapshot_threshold) =>
    openOf(run({ duration: '80s', workload, postgresql: { version: 16, old_snapshot_threshold } }));
  expect(openAt('1min')).toEqual(['postgresql.old_snapshot_threshold']);
  expect(openAt('2min')).toEqual([]);
});

test('a limit on temporary files matters only if the run wrote that much', async () => {
  const runWith = async (temp_file_limit) => {
    const workload = {
      schema: 'CREATE TABLE t (id int PRIMARY KEY, body text);',
      statistics: { t: { rows: 100_000 } },
      transactions: { sort: 'SELECT * FROM t ORDER BY body;' },
      clients: { app: { at: '0s', run: 'sort' } },
    };
    const postgresql = { work_mem: '64kB', temp_file_limit };
    const file = { ...BASE, workload, postgresql };
    return simulate(loadScenario(file, { plans: await plansFor(file) }).runs[0]);
  };
  const written = (await runWith(-1)).metrics['servers.pg1.temporary.bytes'] / 1024;
  expect(openOf(await runWith(Math.ceil(written) + 1))).toEqual([]);
  expect(openOf(await runWith(Math.floor(written / 2)))).toEqual(['postgresql.temp_file_limit']);
});

test('an unread timer needs a fault, a hook needs a promotion, and a route needs neither', () => {
  const openIn = (when, faults) => {
    const keys = { ...STANDBY, ...unread({ affects: ['downtime'], ...when }), faults };
    return openOf(run({ ...keys, duration: '5s' })).length;
  };
  const runs = [[], [{ at: '1s', pause: 'pg2', for: '1s' }], [{ at: '1s', promote: 'pg2' }]];
  expect(runs.map((faults) => openIn({ when: 'faults' }, faults))).toEqual([0, 1, 1]);
  expect(runs.map((faults) => openIn({ when: 'promotions' }, faults))).toEqual([0, 0, 1]);
  expect(runs.map((faults) => openIn({}, faults))).toEqual([1, 1, 1]);
});

test('a limit on the rate of a base backup matters only to the time of a rebuild', () => {
  const patroni = { postgresql: { basebackup: { 'max-rate': '200M' } } };
  const keys = { ...STANDBY, patroni, workload: load('select-only', { rate: '2/s' }) };
  const slo = ['servers.pg2.basebackup.time < 5min', 'errors == 0', 'latency.p99 < 1s'];
  const faults = [{ at: '1s', patronictl: { reinit: 'pg2' } }];
  const rebuilt = run({ ...keys, duration: '60s', faults, slo });
  expect(rebuilt.slo).toMatchObject([{ basis: 'gap' }, { holds: true }, { holds: true }]);
  expect(openOf(run({ ...keys, faults: [{ at: '1s', pause: 'pg2', for: '100ms' }] }))).toEqual([]);
});

test('a pg_hba without standbys leaves lag open, and lost commits too after a fault', () => {
  const pg_hba = ['host replication all 127.0.0.1/32 md5', 'host all all all md5'];
  const slo = ['servers.pg2.replication.replay_lag.max < 9s', 'commits.lost == 0', 'errors == 0'];
  const openAfter = (faults) =>
    run({ ...STANDBY, patroni: { postgresql: { pg_hba } }, duration: '9s', faults, slo }).slo.map(
      ({ basis }) => basis === 'gap',
    );
  expect(openAfter([])).toEqual([true, false, false]);
  expect(openAfter([{ at: '1s', pause: 'pg2', for: '100ms' }])).toEqual([true, true, true]);
});

test.each([
  ['extra_float_digits, options', '-c statement_timeout=1s', true],
  ['statement_timeout', '-c statement_timeout=1s', true],
  ['extra_float_digits', '-c statement_timeout=1s', false],
  ['options', undefined, false],
])('a pooler that ignores %s leaves the options %s open: %s', (list, options, isOpen) => {
  const { slo } = run({
    pgbouncer: { main: { server: 'pg1', conf: `ignore_startup_parameters = ${list}` } },
    workload: load('select-only', { connect: 'pgbouncer.main', options }),
    slo: ['servers.pg1.xmin_horizon.age.max < 3s'],
  });
  expect(slo).toMatchObject([isOpen ? { basis: 'gap' } : { holds: true }]);
});

test('a limit on the rate of connections matters only to clients that could exceed it', () => {
  const limit = unread({ affects: ['waits'], when: 'connection_rate', above: 20 });
  const openWith = (client) => openOf(run({ ...limit, workload: load('select-only', client) }));
  expect(openWith({})).toEqual([]);
  expect(openWith({ count: 30 })).toEqual(['unread.x']);
  expect(openWith({ connection: 'per-transaction' })).toEqual(['unread.x']);
});

test('an entry of accept_gaps that names nothing gets a warning', () => {
  const variants = { logged: { set: { postgresql: { log_duration: true } } } };
  const warningsOf = (...accept_gaps) =>
    loaded({ postgresql: { exit_on_error: true }, variants, accept_gaps }).warnings.filter(
      ({ code }) => code === 'likely-mistake',
    );
  expect(warningsOf('postgresql', 'postgresql.log_duration', 'cold-cache', 'fast')).toEqual([]);
  expect(warningsOf('postgresql.exit_on_eror')).toMatchObject([
    { nearest: 'postgresql.exit_on_error' },
  ]);
});

test('a report describes a gap once, however many checks it leaves undecided', async () => {
  const folder = temporaryFolder(onTestFinished);
  const file = join(folder, 'db.json');
  const keys = {
    workload: load('select-only'),
    postgresql: { log_statement_stats: true, temp_file_limit: '1GB' },
    variants: { other: { set: { seed: 2 } } },
    slo: ['latency.p99 < 1s', 'errors == 0'],
  };
  writeFileSync(file, JSON.stringify({ ...BASE, ...keys }));
  const { status, out, err } = await pgherdInProcess(['run', file]);
  const text = (out + err).replace(/\s+/g, ' ');
  expect(status).toBe(3);
  expect(text.match(/is not modelled/g)).toHaveLength(1);
  expect(text.match(/accept_gaps: .*?]/g)).toEqual([
    'accept_gaps: [postgresql.log_statement_stats]',
  ]);
});
