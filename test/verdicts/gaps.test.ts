/** A gap leaves undecided the passes that it could break, and changes nothing else. */
import { describe, expect, test } from 'vitest';
import { loadScenario } from '../../src/run/load.ts';
import { simulate } from '../../src/run/simulate.ts';

const APP = { count: 2, rate: '50/s', run: 'simple-update' };
const BASE = { duration: '2s', servers: { pg1: {} }, workload: { clients: { app: APP } } };
const LOGGED = { postgresql: { log_statement_stats: true } };

function run(keys) {
  const loaded = loadScenario({ ...BASE, ...keys });
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
  return simulate(loaded.runs[0]);
}

const statusOf = ({ holds, undecided }) => (undecided ? 'undecided' : holds ? 'passed' : 'failed');
const statuses = (keys, slo) => run({ ...keys, slo }).slo.map(statusOf);

describe('work that is not simulated', () => {
  test('opens the limits that more work would break', () => {
    const slo = ['latency.p99 < 1s', 'throughput.tps > 1', 'servers.pg1.cpu.utilization < 90%'];
    expect(statuses({}, slo)).toEqual(['passed', 'passed', 'passed']);
    expect(statuses(LOGGED, slo)).toEqual(['undecided', 'undecided', 'undecided']);
  });

  test('leaves failures, other metrics and the other direction alone', () => {
    const slo = ['latency.p99 < 1us', 'commits.lost == 0', 'latency.p99 > 1us'];
    expect(statuses(LOGGED, slo)).toEqual(['failed', 'passed', 'passed']);
  });

  test('changes no expectation and no precondition', () => {
    const checks = ['latency.p99 < 1s'];
    expect(run({ ...LOGGED, expect: checks, observe: checks }).verdict).toBe('held');
  });

  test('is accepted by the key that its verdict prints, or by one above it', () => {
    const slo = ['latency.p99 < 1s'];
    const [, name] = /accept_gaps: \[(.*)\]/.exec(run({ ...LOGGED, slo }).slo[0].reason);
    for (const accepted of [name, 'postgresql'])
      expect(statuses({ ...LOGGED, accept_gaps: [accepted] }, slo)).toEqual(['passed']);
    expect(statuses({ ...LOGGED, accept_gaps: ['postgresql.log'] }, slo)).toEqual(['undecided']);
  });
});

test.each([
  [{ log_statement: 'ddl', log_min_duration_statement: '1s', timezone: 'Asia/Tokyo' }, []],
  [{ temp_file_limit: -1, log_duration: false }, []],
  [{ default_transaction_deferrable: true, 'pg_stat_statements.max': 1 }, ['waits']],
  [{ port: 1, bonjour: true, cluster_name: 'a', jit: false, log_duration: true }, ['work']],
  [{ include_dir: 'conf.d' }, ['anything']],
])('the settings %j leave the gaps %j', (postgresql, kinds) => {
  expect((run({ postgresql }).gaps ?? []).map(({ kind }) => kind)).toEqual(kinds);
});

test('a gap of recoveries opens an invariant only in a run with a fault', () => {
  const keys = { postgresql: { full_page_writes: false }, invariants: ['noAcknowledgedLoss'] };
  const faulted = { duration: '10s', faults: [{ at: '1s', power_off: 'pg1', for: '1s' }] };
  expect(run(keys).verdict).toBe('held');
  expect(run({ ...keys, ...faulted, postgresql: {} }).verdict).toBe('held');
  expect(run({ ...keys, ...faulted }).invariants).toMatchObject([{ undecided: true }]);
});

test.each([
  [{ patroni: { tags: { nofailover: false } } }, 0],
  [{ patroni: { tags: { nofailover: true } } }, 1],
  [{ repmgr: { priority: 100, always_promote: false } }, 0],
  [{ repmgr: { priority: 0 } }, 1],
])("the tool's settings %j leave %i gaps", (keys, count) => {
  const servers = { pg1: {}, pg2: { standby_of: 'pg1' } };
  expect(loadScenario({ ...BASE, servers, ...keys }).scenario.gaps).toHaveLength(count);
});

test('a poor match opens only the limits that its error could break', () => {
  const measuredAt = (time) => ({
    measured: {
      period_seconds: 60,
      totals: { calls: '250/s', execution_time: time },
      model: { execution_time: '10ms', overlap: '100%', buffers: 1, wal_bytes: 1 },
    },
  });
  const mean = run({}).metrics['latency.mean'];
  const slo = [3, 8].map((times) => `latency.mean < ${Math.round(1e6 * times * mean)}us`);
  expect(statuses(measuredAt('50ms'), slo)).toEqual(['undecided', 'passed']);
  // That much work would fill the sessions, and a queue has no limit.
  expect(statuses(measuredAt('10s'), ['latency.mean < 1h'])).toEqual(['undecided']);
});

test('a price that no charge uses is named', () => {
  const hardware = { db: { instance: 'm7g.large' } };
  const codesWith = (key) =>
    run({ hardware, servers: { pg1: { hardware: 'db' } }, prices: { [key]: 1 } }).codedWarnings ??
    [];
  expect(codesWith('instance.db.m7g.large')).toMatchObject([{ subject: 'prices' }]);
  expect(codesWith('instance.m7g.large')).toEqual([]);
});

test('a transaction that no client runs leaves no gap', () => {
  const transactions = { scratch: 'CREATE TEMP TABLE t (id int); INSERT INTO t VALUES (1);' };
  const workload = (name) => ({ transactions, clients: { app: { ...APP, run: name } } });
  const slo = ['latency.p99 < 1s'];
  expect(statuses({ workload: workload('scratch') }, slo)).toEqual(['undecided']);
  expect(statuses({ workload: workload('simple-update') }, slo)).toEqual(['passed']);
});

test('work that is overstated opens only the limits that less work would break', () => {
  const transactions = { scan: 'SELECT count(*) FROM pgbench_accounts;' };
  const workload = { transactions, clients: { app: { ...APP, rate: '5/s', run: 'scan' } } };
  const slo = ['latency.p99 < 1min', 'availability == 100%', 'errors == 0', 'latency.p99 > 1us'];
  expect(statuses({ workload }, slo)).toEqual(['passed', 'passed', 'passed', 'undecided']);
});

test('load that was never sent opens the limits on the server', () => {
  const starved = { workload: { clients: { app: { ...APP, count: 1, rate: '5000/s' } } } };
  expect(statuses(starved, ['servers.pg1.cpu.utilization < 90%'])).toEqual(['undecided']);
});

test.each([
  ['passed', 'is open for the whole run', { at: '500ms' }, '600 s'],
  ['passed', 'ends in the measured time', { at: '500ms' }, '1 s'],
  ['passed', 'stays open after its job has ended', { at: '500ms', for: '100ms' }, '600 s'],
  ['undecided', 'ends in the warm-up', { at: '500ms' }, '100 ms'],
  ['undecided', 'is the last of many in the warm-up', { at: '0s', for: '1s' }, '30 ms'],
  ['undecided', 'would begin after the run', { at: '5s' }, '600 s'],
])('a check is %s if a transaction %s', (status, _, times, pause) => {
  const workload = {
    transactions: { report: `BEGIN;\nSELECT 1;\n\\sleep ${pause}\nCOMMIT;` },
    clients: { app: APP, analyst: { ...times, run: 'report' } },
  };
  const slo = ['clients.app.throughput.tps > 10'];
  expect(statuses({ warmup: '1s', workload }, slo)).toEqual([status]);
});
