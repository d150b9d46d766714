import { describe, expect, it } from 'vitest';
import {
  loadScenario,
  plainStyle,
  type Run,
  type RunResult,
  renderJson,
  renderText,
  simulate,
  simulateFast,
} from '../../src/index.ts';
import { plansFor } from '../../src/plans.ts';
import { renderHtml } from '../../src/report/html/page.ts';
import { TWIN } from '../../src/studies/experiments/instruments/long-run.ts';
import { mixtureQuantile } from '../../src/studies/experiments/mixture.ts';

const OPTIONS = { factor: 5, windowTransactions: 1500 };

const SERVER = `
name: long
duration: 150s
hardware:
  db: {instance: m6i.xlarge, disk: {kind: gp3, size: 100GB}}
servers:
  pg1:
    hardware: db
    postgresql: {shared_buffers: 256MB, checkpoint_timeout: 30s, autovacuum_naptime: 10s}
`;

const PGBENCH = `${SERVER}
workload:
  pgbench: {scale: 10}
  clients:
    app: {count: 8, run: simple-update, connect: pg1, rate: {ramp: {0s: 100/s, 150s: 400/s}}}
slo:
  - latency.p99 < 100ms
`;

const ORDERS = `${SERVER}
workload:
  schema: |
    CREATE TABLE customers (id bigint PRIMARY KEY, visits int NOT NULL, seen int NOT NULL);
    CREATE INDEX ON customers (seen);
    CREATE TABLE orders (
      id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
      customer bigint NOT NULL REFERENCES customers
    );
  statistics:
    customers: {rows: 200000}
    orders: {rows: 200000}
  transactions:
    buy: |
      \\set id random(1, 200000)
      UPDATE customers SET seen = seen + 1 WHERE id = :id;
      INSERT INTO orders (customer) VALUES (:id);
    visit: UPDATE customers SET visits = visits + 1 WHERE id = $1;
  clients:
    app: {count: 20, think: 100ms, run: {buy: 3, visit: 1}, connect: pg1, protocol: prepared}
`;

function runOf(text: string, set: string[] = [], options = {}): Run {
  const loaded = loadScenario(text, { set, ...options });
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
  return loaded.runs[0]!;
}

function resultOf(outcome: ReturnType<typeof simulate>): RunResult {
  if ('refused' in outcome) throw new Error(outcome.refused[0]!.why);
  return outcome;
}

/** Returns the metrics whose estimates differ from the full run by more than `tolerance`. */
function misses(fast: RunResult, full: RunResult, tolerance: number, names: string[]) {
  return names
    .map((name) => ({ name, ratio: fast.metrics[name]! / full.metrics[name]! }))
    .filter(({ ratio }) => !(Math.abs(ratio - 1) <= tolerance));
}

const ofServer = (...names: string[]) => names.map((name) => `servers.pg1.${name}`);
const TOTALS = [
  'commits.acknowledged',
  'cost.monthly',
  ...ofServer('wal.bytes', 'wal.records', 'wal.fpi', 'checkpoints.buffers', 'checkpoints.timed'),
];
const QUEUEING = ['latency.p50', 'latency.p90', ...ofServer('cpu.utilization', 'wal.flushes')];

describe('an estimate agrees with the full run', () => {
  it('on pgbench tables under a ramp', () => {
    const run = runOf(PGBENCH);
    const [fast, full] = [resultOf(simulateFast(run, OPTIONS)), resultOf(simulate(run))];
    const tables = ofServer('disk.used.end', 'tables.pgbench_accounts.bytes.end');
    const dead = ofServer('tables.pgbench_accounts.dead_tuples.end');
    expect(misses(fast, full, 0.1, [...TOTALS, ...tables, ...dead])).toEqual([]);
    expect(misses(fast, full, 0.2, QUEUEING)).toEqual([]);
    expect(misses(fast, full, 0.1, ['clients.app.offered.tps'])).toEqual([]);
    expect(fast.verdict).toBe(full.verdict);
    expect(fast.cost.transactions).toBeLessThan(full.cost.transactions / 2);
    const { windows, origins } = fast.estimated!;
    expect(windows[0]).toMatchObject({ label: 'peak', at: expect.closeTo(150, 0) });
    expect(windows.reduce((sum, { weight }) => sum + weight, 0)).toBeCloseTo(1);
    expect(Object.keys(origins)).toEqual(
      expect.arrayContaining(
        Object.keys(full.metrics).filter((name) => !name.startsWith('waits.')),
      ),
    );
  });

  it('when the mix changes and the rate does not', () => {
    const run = runOf(`${SERVER}
workload:
  pgbench: {scale: 10}
  clients:
    readers: {count: 4, run: select-only, rate: {steps: {0s: 100/s, 100s: 40/s}}}
    writers: {count: 4, run: simple-update, rate: {steps: {0s: 2/s, 100s: 60/s}}}
    never: {count: 1, run: select-only, rate: {steps: {0s: 0}}}
expect: [clients.never.errors == 0]
`);
    const [fast, full] = [resultOf(simulateFast(run, OPTIONS)), resultOf(simulate(run))];
    expect(misses(fast, full, 0.2, QUEUEING)).toEqual([]);
    const peaks = fast.estimated!.windows.filter(({ label }) => label === 'peak');
    expect([...new Set(peaks.map(({ at }) => at))]).toEqual([0, 100]);
    expect(fast.expect).toMatchObject([{ undecided: true }]);
  });

  it('on an SQL schema in a closed loop with think time', async () => {
    const run = runOf(ORDERS, [], { plans: await plansFor(ORDERS) });
    const [fast, full] = [resultOf(simulateFast(run, OPTIONS)), resultOf(simulate(run))];
    const tables = ofServer('tables.orders.bytes.end', 'tables.customers.dead_tuples.end');
    expect(misses(fast, full, 0.1, [...TOTALS, ...tables])).toEqual([]);
    expect(misses(fast, full, 0.2, QUEUEING)).toEqual([]);
    expect(fast.metrics['clients.app.offered.tps']).toBeNull();
  });
});

it.each([
  ['fit', 5],
  ['do not quite fit', 20],
])('an estimate has no checkpoint writes before the first checkpoint: tables %s', (_, scale) => {
  const run = runOf(PGBENCH, [
    ...['duration=30s', `workload.pgbench.scale=${scale}`, 'workload.clients.app.rate=300/s'],
    'servers.pg1.postgresql.checkpoint_timeout=31s',
  ]);
  const fast = resultOf(simulateFast(run, { factor: 5, windowTransactions: 1000 }));
  expect(misses(fast, resultOf(simulate(run)), 0.1, ofServer('disk.utilization'))).toEqual([]);
  expect(fast.estimated!.windows).toMatchObject([{ withoutCheckpoint: true }]);
  expect(fast.warnings.join()).toContain('age of pgbench_history may be too low');
});

it('an insert-only table keeps ageing in the twin, as vacuum skips its unfrozen pages', () => {
  const run = runOf(PGBENCH, [
    ...['duration=5min', 'workload.pgbench.scale=5', 'workload.clients.app.rate=100/s'],
    'servers.pg1.postgresql.vacuum_freeze_min_age=10000',
    'servers.pg1.postgresql.checkpoint_timeout=1h',
  ]);
  const input = { seed: 1, factor: 5, rates: new Map([['app', 1]]) };
  const { metrics } = TWIN.takeReading(run, input, () => {}).small;
  const age = metrics['servers.pg1.tables.pgbench_history.xid_age.max']!;
  expect(metrics['servers.pg1.tables.pgbench_history.vacuums']).toBeGreaterThan(5);
  expect(age / metrics['commits.acknowledged']!).toBeGreaterThan(0.95);
});

describe('an estimate finds the time of', () => {
  const steady = ['duration=60s', 'workload.clients.app.rate=200/s'];
  const both = (set: string[]) => {
    const run = runOf(PGBENCH, [...steady, ...set]);
    const options = { factor: 5, windowTransactions: 100 };
    return [resultOf(simulateFast(run, options)), resultOf(simulate(run))] as const;
  };

  it('the wraparound limit', () => {
    // 6,000 transaction IDs are left, and no vacuum starts in time.
    const age = 2_147_483_647 - 3_000_000 - 6000;
    const [fast, full] = both([
      `servers.pg1.start={xid_age: ${age}}`,
      'servers.pg1.postgresql.autovacuum_naptime=1d',
    ]);
    const names = ['commits.acknowledged', 'errors.54000', ...ofServer('autovacuum.refusals')];
    expect(misses(fast, full, 0.1, names)).toEqual([]);
    expect(misses(fast, full, 1e-6, ofServer('tables.pgbench_accounts.xid_age.max'))).toEqual([]);
    const [, seconds] = /pg1 reaches the wraparound limit.* (\d+) s /.exec(fast.warnings.join())!;
    expect(Math.abs(Number(seconds) - 6000 / 200)).toBeLessThanOrEqual(3);
  });
});

describe('an estimate', () => {
  const short = ['duration=20s', 'workload.clients.app.rate=100/s'];
  const small = { factor: 5, windowTransactions: 100 };

  it('is marked in every report, and leaves a check on an unavailable metric undecided', () => {
    const run = runOf(PGBENCH, [...short, 'expect=["servers.pg1.checkpoints.sync_time < 1s"]']);
    const fast = resultOf(simulateFast(run, small));
    expect(fast.verdict).toBe('inconclusive');
    expect(fast.expect[0]!.reason).toContain('cannot be estimated');
    expect(fast.expect[0]!.undecided).toBe(true);
    const scenario = { name: 'long', durationSeconds: 20, warmupSeconds: 0 };
    const report = { version: '0', scenario, runs: [fast] };
    for (const text of [renderText(report, plainStyle(100)), renderHtml(report)]) {
      expect(text).toMatch(/~[\d.]+\S* S/);
      expect(text).toMatch(/~[\d.]+ ms F/);
    }
    expect(JSON.parse(renderJson(report)).runs[0].estimated.origins).toMatchObject({
      'servers.pg1.wal.bytes': 'twin-scaled',
      'latency.p99': 'windows',
      'servers.pg1.checkpoints.sync_time': 'unavailable',
    });
  });

  it('repeats, and does not affect later runs', () => {
    const run = runOf(PGBENCH, short);
    const before = resultOf(simulate(run)).digest;
    expect(simulateFast(run, small)).toEqual(simulateFast(run, small));
    expect(resultOf(simulate(run)).digest).toBe(before);
  });

  it.each([
    ['too small', ['workload.pgbench.scale=1']],
    ['without think time', ['workload.clients.app.rate=null']],
    ['from a fault', ['faults=[{at: 5s, crash: pg1}]']],
    [
      'hot rows',
      [
        'workload.pgbench.scale=2',
        'workload.clients.app.run=tpcb-like',
        'workload.clients.app.rate=1500/s',
      ],
    ],
    ['is saturated', ['workload.clients.app.count=1', 'workload.clients.app.rate=1000/s']],
  ])('is refused: %s', (reason, set) => {
    const outcome = simulateFast(runOf(PGBENCH, set), small);
    expect(outcome).toMatchObject({ refused: [{ why: expect.stringContaining(reason) }] });
  });
});

it('finds the quantiles of a mixture of uniform distributions', () => {
  const uniform = (low: number) => [0, 0.5, 0.9, 0.95, 0.99, 0.999, 1].map((each) => low + each);
  const components = [
    { weight: 3, values: uniform(0) },
    { weight: 1, values: uniform(10) },
  ];
  expect(mixtureQuantile(components, 0.5)).toBeCloseTo(2 / 3);
  expect(mixtureQuantile(components, 0.9)).toBeCloseTo(10.6);
});
