/** The division of a latency must predict how a second run responds when one part changes. */
import { describe, expect, test } from 'vitest';
import { formatProblem, loadScenario, simulate } from '../../src/index.ts';
import { closeCallsOfRuns } from '../../src/measure/close-calls.ts';
import { gapOf } from '../../src/measure/uncertainty/gaps.ts';
import { shareOf } from '../../src/measure/uncertainty/time-shares.ts';
import { rangeNotes } from '../../src/report/ranges.ts';
import { useFixedErrors } from '../helpers/fixed-errors.ts';

useFixedErrors();

const BASE = `
duration: 4s
warmup: 1s
start: {full_page_images: logged}
network:
  zones: {a: one, b: one, c: one}
  rtt: {same-zone: 200us, same-region: 10ms}
hardware: {db: {cores: 4, disk: nvme}}
servers: {pg1: {zone: a, hardware: db}}
workload:
  pgbench: {scale: 1}
  transactions:
    hot: UPDATE pgbench_branches SET bbalance = 1 WHERE bid = 1;
    scan: SELECT sum(abalance) FROM pgbench_accounts;
    snapshot: |
      BEGIN ISOLATION LEVEL REPEATABLE READ;
      UPDATE pgbench_branches SET bbalance = 1 WHERE bid = 1;
      COMMIT;
    pair: |
      \\set a random(1, 3)
      \\set b random(1, 3)
      BEGIN;
      UPDATE pgbench_branches SET bbalance = 1 WHERE bid = :a;
      UPDATE pgbench_branches SET bbalance = 1 WHERE bid = :b;
      COMMIT;
    nap: "SELECT 1;\\n\\\\sleep 20 ms\\nSELECT 1;"
  clients: {app: {zone: a, count: 8, rate: 30/s, run: simple-update, connect: pg1}}
slo: [latency.p99 < 1s]
`;

function runOf(set, variant = 'base') {
  const loaded = loadScenario(BASE, { set });
  if (!loaded.ok) throw new Error(loaded.problems.map(formatProblem).join('\n'));
  return { ...simulate(loaded.runs[0]), variant };
}

const APP = 'workload.clients.app';
const SYNC = [
  'servers.pg2={zone: b, hardware: db, standby_of: pg1}',
  'postgresql.synchronous_standby_names=pg2',
];
const ASYNC = SYNC.slice(0, 1);
const CLOSED = `${APP}.rate=null`;
const DOUBLED = 'network.rtt={same-zone: 400us, same-region: 20ms}';
/** With doubled round trips, half of the load keeps the queues as busy as they were. */
const HALF_LOAD = [`${APP}.rate=15/s`, 'warmup=2s', 'duration=8s'];
const figureOf = ({ ranges }, name) => ranges.figures.find(({ metric }) => metric === name);

describe('the exact share of p99 is what doubling the round trips adds', () => {
  test.each([
    ['a distant client', [`${APP}.zone=b`]],
    ['a near client and a distant asynchronous standby', ASYNC],
    ['a synchronous standby', SYNC],
    ['rare writes among reads', [...SYNC, `${APP}.run={select-only: 9, simple-update: 1}`]],
    ['a queue for a row', [...SYNC, CLOSED, `${APP}.run=hot`]],
    ['a connection for each transaction', [`${APP}.zone=b`, `${APP}.connection=per-transaction`]],
    [
      'a queue for a pooler',
      [
        ...SYNC,
        ...[CLOSED, `${APP}.connect=pgbouncer.pool`],
        'pgbouncer.pool={zone: a, server: pg1, pool_mode: transaction, default_pool_size: 2}',
      ],
    ],
    [
      'a slow synchronous standby and a farther asynchronous one',
      [
        ...['hardware.slow={disk: {kind: nvme, fsync: 10ms}}', CLOSED, `${APP}.count=1`],
        'servers.pg2={zone: a, hardware: slow, standby_of: pg1}',
        'servers.pg3={zone: b, hardware: db, standby_of: pg1}',
        'postgresql.synchronous_standby_names=pg2',
      ],
    ],
    ['a mirrored volume', [...ASYNC, 'rds={deployment: instance}']],
    ['a quorum of storage nodes', ['aurora={}', 'servers.pg1.storage={kind: aurora}']],
    [
      'a distant Citus worker',
      [
        'servers.worker={zone: b, hardware: db}',
        'citus={coordinator: pg1, workers: [worker]}',
        ...['workload.distribute={pgbench_accounts: aid}', `${APP}.run=select-only`],
      ],
    ],
  ])('with %s', (_, set) => {
    const run = runOf(set);
    const { value, low } = figureOf(run, 'latency.p99');
    const shares = run.timeShares['latency.p99'];
    const added = runOf([...HALF_LOAD, ...set, DOUBLED]).metrics['latency.p99'] / value - 1;
    expect(Math.abs(shareOf(shares, 'exact') - added)).toBeLessThan(0.1);
    if (run.ranges.isMeasured) expect(low).toBeGreaterThan(0.9 * Math.min(1, added) * value);
  });
});

test('a sleep is exact', () => {
  const { low, high } = figureOf(runOf([`${APP}.run=nap`]), 'latency.p99');
  expect(low).toBeGreaterThan(0.0204);
  expect(high / low).toBeLessThan(1.3);
});

test('a default round trip is not exact, unless a fault lengthens it', () => {
  const near = ['network.rtt=null', `${APP}.zone=b`];
  const { shares } = figureOf(runOf(near), 'latency.p99');
  expect(shareOf(shares, 'exact')).toBe(0);
  expect(shareOf(shares, 'network')).toBeGreaterThan(0.7);
  const slowed = runOf([
    ...near,
    'faults=[{at: 0s, slow_network: {between: [a, b], delay: 10ms}}]',
  ]);
  expect(figureOf(slowed, 'latency.p99').low).toBeGreaterThan(5 * 0.01);
});

test.each([
  ['its CPU', 300, 40, 'select-only'],
  ['slow queries', 20, 1, 'scan'],
])(
  'a constant queue at a pooler for %s is not taken for the network',
  (_, count, size, transaction) => {
    const set = [
      ...[
        CLOSED,
        `${APP}.count=${count}`,
        `${APP}.run=${transaction}`,
        `${APP}.connect=pgbouncer.pool`,
      ],
      ...['warmup=700ms', 'duration=1s', 'hardware.db.cores=16'],
      `pgbouncer.pool={zone: a, server: pg1, pool_mode: transaction, default_pool_size: ${size}}`,
      'pgbouncer.pool.max_client_conn=300',
    ];
    const run = runOf(set);
    const added = runOf([...set, 'network.rtt.same-zone=400us']).metrics['latency.p99'];
    const exact = shareOf(run.timeShares['latency.p99'], 'exact');
    expect(Math.abs(1 + exact - added / run.metrics['latency.p99'])).toBeLessThan(0.1);
  },
);

test('a saturated server does not widen the range of clients that do not use it', () => {
  const run = runOf([
    ...[...SYNC, CLOSED, `${APP}.run=hot`, 'servers.reports={zone: a, standby_of: pg1}'],
    'workload.clients.reports={zone: a, count: 8, run: scan, connect: reports}',
    'slo=[clients.app.throughput.tps > 1, clients.app.latency.p99 < 1s]',
  ]);
  expect(run.metrics['servers.reports.cpu.utilization']).toBeGreaterThan(0.9);
  expect(figureOf(run, 'clients.app.throughput.tps').high).toBeLessThan(1 / 0.01);
  expect(figureOf(run, 'clients.app.latency.p99').low).toBeGreaterThan(8 * 0.01);
});

test.each([
  ['the wait before a retry', 0.2, [`${APP}.rate=150/s`, `${APP}.count=60`, `${APP}.run=snapshot`]],
  [
    'deadlock_timeout',
    1,
    [CLOSED, `${APP}.count=6`, `${APP}.run=pair`, 'workload.pgbench.scale=3'],
  ],
])('%s is exact', (_, timer, set) => {
  const retries = [`${APP}.retry={attempts: 5, wait: 200ms}`, 'network.rtt=null', 'duration=8s'];
  const { low, high } = figureOf(runOf([...retries, ...set]), 'latency.p99');
  expect(low).toBeGreaterThan(0.99 * timer);
  expect(high / low).toBeLessThan(1.3);
});

test('a short delay of a fault is exact', () => {
  const fault = 'faults=[{at: 0s, slow_network: {between: [a, pg1], delay: 1ms}}]';
  const run = runOf(['network.rtt=null', `${APP}.run=select-only`, fault]);
  expect(figureOf(run, 'latency.p99').low).toBeGreaterThan(0.002);
});

test('other transactions can decide p99 on a slower server', () => {
  const set = [
    ...[`${APP}.zone=b`, `${APP}.run=select-only`, 'hardware.db.cores=16'],
    ...['workload.clients.scans={zone: a, count: 8, rate: 10/s, run: scan}', 'duration=3s'],
  ];
  const scan = runOf(set).metrics['clients.scans.latency.max'];
  const farther = [...set, `network.rtt.same-region=${Math.round(1.2e6 * scan)}us`];
  const run = runOf(farther);
  const slower = runOf([...farther, `hardware.db.speed=${1 / run.ranges.errors.cpu.high}`]);
  expect(slower.metrics['latency.p99']).toBeGreaterThan(1.1 * run.metrics['latency.p99']);
  expect(figureOf(run, 'latency.p99').high).toBeGreaterThan(slower.metrics['latency.p99']);
});

test('the range of an overloaded run contains a faster server that keeps up', () => {
  const set = [`${APP}.run=scan`, `${APP}.count=40`, 'hardware.db.cores=1', 'duration=3s'];
  const capacity = runOf([...set, CLOSED]).metrics['throughput.tps'];
  const overloaded = [...set, `${APP}.rate=${Math.round(1.2 * capacity)}/s`];
  const run = runOf(overloaded);
  const faster = runOf([...overloaded, `hardware.db.speed=${1 / run.ranges.errors.cpu.low}`]);
  expect(figureOf(run, 'latency.p99').low).toBeLessThan(faster.metrics['latency.p99']);
});

describe('the round trips through a pooler with free connections are not waiting', () => {
  const pooler = (name, zone, mode) =>
    `pgbouncer.${name}={zone: ${zone}, server: pg1, pool_mode: ${mode}}`;
  const moved = (mode) => [
    ...[pooler('near', 'a', mode), pooler('far', 'b', mode)],
    `${APP}.connect={hosts: [pgbouncer.near, pgbouncer.far]}`,
    'faults=[{at: 1100ms, crash: pgbouncer.near}]',
  ];
  test.each([
    ['a crash moves sessions to a farther pooler', moved('session')],
    ['a crash moves transactions to a farther pooler', moved('transaction')],
    [
      'every session has waited once for a new server connection',
      [
        ...[pooler('far', 'b', 'session'), `${APP}.connect=pgbouncer.far`],
        'faults=[{at: 1100ms, crash: pg1, for: 100ms}]',
      ],
    ],
  ])('after %s', (_, set) => {
    const load = [CLOSED, `${APP}.count=4`, `${APP}.run=select-only`, 'duration=6s'];
    // Sessions that think for varying times get no jitter, so every round trip is the stated one.
    const think = `${APP}.think={mean: 5ms}`;
    const { metrics, timeShares } = runOf([...load, think, ...set, 'slo=[latency.p90 < 1s]']);
    // The client and the server are each one round trip from the pooler.
    expect(timeShares['latency.p90'].own.exact).toBeCloseTo(0.02 / metrics['latency.p90'], 2);
  });
});

test('a queue for a distant pooler before Citus is waiting, as the pooler measures it', () => {
  const { metrics, timeShares } = runOf([
    ...['servers.worker={zone: a, hardware: db}', 'citus={coordinator: pg1, workers: [worker]}'],
    ...['workload.distribute={pgbench_accounts: aid}', `${APP}.run=select-only`, CLOSED],
    'pgbouncer.pool={zone: b, server: pg1, pool_mode: transaction, default_pool_size: 2}',
    ...[`${APP}.connect=pgbouncer.pool`, 'duration=2s'],
  ]);
  const waited = metrics['pgbouncer.pool.wait.mean'] / metrics['latency.mean'];
  expect(timeShares['latency.mean'].waiting.exact).toBeCloseTo(waited, 1);
});

test('a range contains the run of a slower and of a faster CPU', () => {
  const set = [CLOSED, `${APP}.count=2`, `${APP}.run=select-only`, 'duration=1200ms'];
  const { errors } = runOf(set).ranges;
  const { low, high } = figureOf(runOf(set), 'throughput.tps');
  const at = (factor) =>
    runOf([...set, `hardware.db.speed=${1 / factor}`]).metrics['throughput.tps'];
  expect(low / at(errors.cpu.high)).toBeCloseTo(1, 1);
  expect(high / at(errors.cpu.low)).toBeCloseTo(1, 1);
  expect(high / low).toBeLessThan(1.3);
});

test('round trips that differ by a twentieth give an order, not a close call', () => {
  const farther = runOf([...SYNC, 'network.rtt.same-region=10.5ms'], 'farther');
  const runs = [runOf(SYNC), farther];
  expect(closeCallsOfRuns(runs)).toEqual([]);
  expect(rangeNotes(runs).join(' ')).toMatch(
    /very likely that `base` has a lower p99 latency than `farther`/,
  );
  expect(closeCallsOfRuns([runs[0], { ...runs[0], variant: 'twin' }])).toHaveLength(1);
});

test('a gap that could cost the better variant its lead leaves the two without an order', () => {
  const [near, far] = [runOf(SYNC), runOf([...SYNC, 'network.rtt.same-region=10.5ms'], 'farther')];
  const gaps = [gapOf('work', 'servers.pg1', 'its backlog grew')];
  expect(rangeNotes([{ ...near, gaps }, far]).join(' ')).not.toContain('very likely');
  expect(rangeNotes([{ ...near, gaps }, far]).join(' ')).toContain('its backlog grew');
  const burdens = [{ ...gaps[0], direction: 'pessimistic' }];
  expect(rangeNotes([near, { ...far, gaps: burdens }]).join(' ')).not.toContain('very likely');
  expect(rangeNotes([near, { ...far, gaps }]).join(' ')).toContain('very likely');
  const other = { ...near, variant: 'other', gaps: [gapOf('work', 'servers.pg1', 'its WAL grew')] };
  expect(rangeNotes([far, { ...near, gaps }, other]).join(' ')).toMatch(
    /base.* and .farther.: its backlog grew.*other.* and .farther.: its WAL grew/,
  );
});

test('clients that never get a session from the pool do not narrow the range', () => {
  const widthWith = (count) => {
    const run = runOf([
      ...[CLOSED, `${APP}.run=select-only`, 'duration=1200ms', 'network.rtt.same-zone=10us'],
      'pgbouncer.pool={zone: a, server: pg1, pool_mode: session, default_pool_size: 4}',
      ...[`${APP}.connect=pgbouncer.pool`, `${APP}.count=${count}`],
    ]);
    const { low, high } = figureOf(run, 'throughput.tps');
    return high / low;
  };
  expect(widthWith(40) / widthWith(4)).toBeCloseTo(1, 1);
});
