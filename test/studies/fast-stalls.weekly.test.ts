/** Each kind of stall counts in an estimate as it does in the full run. */
import { expect, test } from 'vitest';
import { limitsOn, wrongVerdicts } from '../../scripts/laws/fast-laws.ts';
import { loadScenario, simulate, simulateFast } from '../../src/index.ts';

const holding = (statement, seconds) =>
  `BEGIN;\n${statement};\nSELECT pg_sleep(${seconds});\nCOMMIT;\n`;
const locking = (mode, seconds) => holding(`LOCK TABLE pgbench_accounts IN ${mode} MODE`, seconds);
const MIGRATE = 'ALTER TABLE pgbench_accounts ADD COLUMN note text;';
const READ = 'SELECT abalance FROM pgbench_accounts WHERE aid = 1;';
const QUEUE = { backup: ['10s', locking('ACCESS SHARE', 50)], release: ['40s', MIGRATE] };
const lock = (at, seconds) => ({ lock: [at, locking('ACCESS EXCLUSIVE', seconds)] });
const LAG = ['mean', 'p90', 'max'].map((each) => `servers.standby.replication.replay_lag.${each}`);

const CASES = {
  'jobs that meet': { jobs: QUEUE },
  'a closed loop, of which few requests wait': { jobs: QUEUE, app: { count: 4, think: '100ms' } },
  'a job that outlasts its window': { jobs: lock('40s', 25) },
  'a stall that lasts to the end': { jobs: lock('75s', 100) },
  'a stall too short for the p99, which window and twin both have': { jobs: lock('40s', 0.6) },
  'a long job that delays no client': { jobs: { backup: QUEUE.backup } },
  'a backlog that drains slowly': {
    jobs: lock('20s', 7),
    app: { count: 8, rate: '30/s', run: 'slow' },
    transactions: { slow: `${READ}\nSELECT pg_sleep(0.18);` },
  },
  'lag behind a query on a standby': {
    jobs: { report: ['10s', locking('ACCESS SHARE', 80), 'standby'], release: QUEUE.release },
    app: { count: 4, rate: '20/s', run: 'simple-update' },
    servers: { standby: { standby_of: 'db' } },
    metrics: LAG,
    // The full run shows that vacuum causes no conflict here.
    accepted: ['inexact-estimate', 'fast.vacuum'],
  },
  'a few blocked requests that fill the sessions': {
    jobs: QUEUE,
    app: { count: 12, rate: '60/s', run: { 'select-only': 1, other: 39 } },
    transactions: { other: 'SELECT 1;' },
    mayBeUndecided: true,
  },
  'a stall of rare requests': {
    jobs: QUEUE,
    app: { count: 12, rate: '60/s', run: { 'select-only': 1, other: 499 } },
    transactions: { other: 'SELECT 1;' },
    mayBeUndecided: true,
  },
  'timeouts that fill the sessions': {
    jobs: QUEUE,
    app: { count: 10, rate: '40/s', run: 'impatient' },
    transactions: { impatient: `SET lock_timeout = '1s';\n${READ}` },
    mayBeUndecided: true,
  },
};

test.each(Object.entries(CASES))('%s', (_, given) => {
  const { app = { count: 10, rate: '40/s' }, metrics = [] } = given;
  const transactions = { ...given.transactions };
  const clients = { app: { run: 'select-only', connect: 'db', ...app } };
  for (const [name, [at, script, connect = 'db']] of Object.entries(given.jobs)) {
    transactions[name] = script;
    clients[name] = { at, run: name, connect };
  }
  const statistics = ['mean', 'p50', 'p90', 'p99', 'max', 'service.p99'];
  const latencies = statistics.map((each) => `clients.app.latency.${each}`);
  const values = {
    duration: '100s',
    servers: { db: {}, ...given.servers },
    workload: { pgbench: { scale: 4 }, transactions, clients },
    slo: limitsOn([
      ...latencies,
      'latency.p99',
      'latency.max',
      'outage.read',
      'errors',
      ...metrics,
    ]),
  };
  const { runs, problems = [] } = loadScenario(
    JSON.stringify({ ...values, accept_gaps: given.accepted }),
  );
  expect(problems).toEqual([]);
  expect(wrongVerdicts(runs[0], 200, given.mayBeUndecided)).toEqual([]);
});

test('an estimate passes no limit that the lag behind a vacuum breaks in the full run', () => {
  const { runs } = loadScenario({
    duration: '18min',
    servers: { db: {}, standby: { standby_of: 'db' } },
    postgresql: { autovacuum_vacuum_scale_factor: 0.01, autovacuum_vacuum_cost_delay: 0 },
    workload: {
      pgbench: { scale: 30 },
      clients: { app: { count: 4, rate: '60/s', run: 'simple-update' } },
    },
    slo: ['5ms', '1min'].map((limit) => `servers.standby.replication.replay_lag.max < ${limit}`),
  });
  expect(simulate(runs[0]).slo.map(({ holds }) => holds)).toEqual([false, true]);
  expect(simulateFast(runs[0]).slo.map(({ holds }) => holds)).toEqual([false, true]);
});

const VACUUMS = { autovacuum_vacuum_scale_factor: 0.005, autovacuum_naptime: '10s' };
const UNHINTED = { checkpoint_flush_after: 0, checkpoint_timeout: '75s', shared_buffers: '1GB' };

test.each([
  ['a vacuum that fills the WAL', { ...VACUUMS, max_wal_size: '64MB' }, 'p99', true],
  ["a checkpoint's sync phase", { ...UNHINTED, autovacuum: false }, 'max', true],
  ['no vacuum and no checkpoint', { autovacuum: false }, 'max', false],
])('with %s, a limit on latency passes only if it is safe', (_, postgresql, tail, hasStalls) => {
  const { runs } = loadScenario({
    duration: '90s',
    hardware: { db: { cores: 2, memory: '4GB', disk: 'gp3' } },
    servers: { db: { hardware: 'db' } },
    postgresql: { autovacuum_vacuum_cost_delay: 0, ...postgresql },
    workload: {
      pgbench: { scale: 10 },
      clients: { app: { count: 2, rate: '120/s', run: 'simple-update' } },
    },
    // This gap would leave every limit undecided.
    accept_gaps: ['partial-cycle'],
    slo: [`latency.${tail} < 20ms`, 'latency.p50 < 5ms', 'latency.max < 10s'],
  });
  const estimate = simulateFast(runs[0], { factor: 4, windowTransactions: 600 });
  expect(simulate(runs[0]).slo.map(({ holds }) => holds)).toEqual([!hasStalls, true, true]);
  expect(estimate.metrics[`latency.${tail}`]).toBeLessThan(0.02);
  expect(estimate.slo.map(({ holds }) => holds)).toEqual([!hasStalls, true, true]);
  expect(estimate.slo[0].undecided ?? false).toBe(hasStalls);
});

test('a limit within the error of an estimated latency is undecided', () => {
  const runWith = (slo) =>
    loadScenario({
      duration: '60s',
      hardware: { db: { cores: 2, memory: '4GB', disk: 'hdd' } },
      servers: { db: { hardware: 'db' } },
      workload: {
        pgbench: { scale: 10 },
        clients: { app: { count: 4, rate: '30/s', run: 'simple-update' } },
      },
      accept_gaps: ['partial-cycle', 'before-checkpoint'],
      slo,
    }).runs[0];
  const estimate = (slo) => simulateFast(runWith(slo), { factor: 4, windowTransactions: 300 });
  const { 'latency.p90': p90 } = estimate([]).metrics;
  const limits = [0.5, 0.9, 1.12, 10].map((times) => `latency.p90 < ${1e3 * times * p90}ms`);
  const verdicts = estimate(limits).slo.map(({ holds, undecided }) => (undecided ? null : holds));
  expect(verdicts).toEqual([false, null, null, true]);
});
