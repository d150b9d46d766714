/** Checks the statements, marks and series of a run against metrics that are counted separately. */
import { describe, expect, it } from 'vitest';
import { resultOf } from '../../scripts/fuzz/check-case.ts';
import type { RunResult } from '../../src/measure/result.ts';
import type { SeriesPoints } from '../../src/measure/series/series.ts';

const sum = (values: readonly (number | null)[]) =>
  values.reduce<number>((total, value) => total + (value ?? 0), 0);
const peak = ({ v }: SeriesPoints) => Math.max(...v.map((value) => value ?? 0));
const statement = ({ statements }: RunResult, start: string) =>
  statements!.find(({ query }) => query.startsWith(start))!;

/** The clients stop early, so that no transaction is cut off by the end of the run. */
const busy = (warmup = '0s', transaction = '{builtin: tpcb-like}') => `
duration: 2s
warmup: ${warmup}
servers: {main: {postgresql: {autovacuum: off}}}
workload:
  pgbench: {scale: 1}
  transactions: {write: ${transaction}}
  clients: {app: {count: 4, rate: 300/s, ends: 1.8s, run: write, connect: main}}
`;

describe('a busy primary', () => {
  const run = resultOf(busy());
  const metric = (name: string) => run.metrics[name]!;
  const total = (field: 'totalTime' | 'walBytes' | 'buffersRead') =>
    sum(run.statements!.map((each) => each[field]));
  const sessionSeconds = (event: string) => sum(run.series[`active_sessions.${event}`]!.v) * 0.01;

  it('calls each statement once per transaction, highest total time first', () => {
    const count = metric('latency.count');
    expect(count).toBeGreaterThan(400);
    expect(run.statements!.map(({ calls }) => calls)).toEqual(Array(7).fill(count));
    expect(sum(run.statements!.map(({ rows }) => rows))).toBe(5 * count);
    expect(statement(run, 'END')).toMatchObject({ server: 'main', transactions: ['write'] });
    const times = run.statements!.map(({ totalTime }) => totalTime);
    expect(times).toEqual([...times].sort((a, b) => b - a));
  });

  it('attributes all WAL to statements, except commit records of about 40 bytes', () => {
    const rest = (metric('servers.main.wal.bytes') - total('walBytes')) / metric('latency.count');
    expect(rest).toBeGreaterThanOrEqual(34);
    expect(rest).toBeLessThan(50);
  });

  it('has active sessions in the proportions of the waits metrics', () => {
    for (const event of ['IO.WalSync', 'Lock.transactionid']) {
      const ratio = metric(`waits.${event}`) / metric('waits.CPU');
      expect(sessionSeconds(event) / sessionSeconds('CPU') / ratio).toBeCloseTo(1, 2);
    }
    expect(run.series['active_sessions.Client.ClientRead']).toBeUndefined();
  });

  it('spends the active time of its sessions in statements, apart from their logins', () => {
    const names = Object.keys(run.series).filter((name) => name.startsWith('active_sessions.'));
    const active = sum(names.map((name) => sessionSeconds(name.replace('active_sessions.', ''))));
    expect(total('totalTime') / active).toBeGreaterThan(0.97);
    expect(total('totalTime') / active).toBeLessThan(1.001);
  });

  it('has ordered percentiles, which show the slowest of few transactions', () => {
    const [p50, p95, p99, mean] = ['p50', 'p95', 'p99', 'mean'].map(
      (name) => run.series[`latency.${name}`]!,
    );
    expect(p99!.t).toEqual(mean!.t);
    mean!.v.forEach((value, i) => {
      const values = [p50!.v[i], p95!.v[i], p99!.v[i]];
      if (value === null) expect(values).toEqual([null, null, null]);
      else expect(values).toEqual([...values].sort((a, b) => a! - b!));
    });
    expect(peak(p99!) / metric('latency.max')).toBeCloseTo(1, 2);
  });
});

it('leaves the warm-up out of the statements', () => {
  const run = resultOf(busy('1s', '{builtin: select-only}'));
  const difference = run.statements![0]!.calls - run.metrics['latency.count']!;
  expect(Math.abs(difference)).toBeLessThanOrEqual(4); // one reply per session may be in transit
});

it('counts rows and errors, and has null for the rows that the model does not know', () => {
  const script = [
    'UPDATE pgbench_tellers SET tbalance = 0 WHERE tid BETWEEN 2 AND 4;',
    'SELECT abalance FROM pgbench_accounts WHERE aid = 100001;',
    'SELECT sum(tbalance) FROM pgbench_tellers;',
    'INSERT INTO pgbench_branches (bid, bbalance) VALUES (1, 0);',
  ];
  const run = resultOf(busy('0s', JSON.stringify(script.join('\n'))).replace('300/s', '20/s'));
  const { calls, rows } = statement(run, 'UPDATE');
  expect(rows).toBe(3 * calls);
  expect(statement(run, 'SELECT abalance')).toMatchObject({ calls, rows: 0 });
  expect(statement(run, 'SELECT sum')).toMatchObject({ calls, rows: null });
  expect(statement(run, 'INSERT')).toMatchObject({ calls: 0, errors: calls, meanTime: null });
  expect(run.metrics['errors.23505']).toBe(calls);
});

it('follows the lag of a blocked standby, and marks the conflicts that end it', () => {
  const run = resultOf(`
duration: 8s
warmup: 0s
servers:
  main: {}
  copy: {standby_of: main, postgresql: {max_standby_streaming_delay: 3s}}
workload:
  pgbench: {scale: 1}
  transactions:
    write: UPDATE pgbench_branches SET bbalance = 1 WHERE bid = 1;
    report: |
      BEGIN ISOLATION LEVEL REPEATABLE READ;
      SELECT bbalance FROM pgbench_branches WHERE bid = 1;
      \\sleep 20 s
      COMMIT;
  clients:
    app: {count: 1, rate: 200/s, run: write, connect: main}
    reports: {count: 2, run: report, connect: copy}
`);
  for (const name of ['replay_lag', 'replay_lag.bytes'].map(
    (n) => `servers.copy.replication.${n}`,
  )) {
    const share = peak(run.series[name]!) / run.metrics[`${name}.max`]!;
    expect(share, name).toBeGreaterThan(0.95); // a sample every 40 ms of a 3 s ramp
    expect(share, name).toBeLessThan(1.001);
  }
  const conflicts = run.marks!.filter(({ kind }) => kind === 'conflict');
  expect(conflicts[0]).toMatchObject({ server: 'copy', reason: 'snapshot' });
  expect(sum(conflicts.map(({ count }) => count))).toBe(
    run.metrics['servers.copy.conflicts.snapshot'],
  );
});

it('merges the marks of frequent checkpoints without losing any', () => {
  const servers = ['a', 'b', 'c'];
  const clientOf = (name: string) =>
    `    on_${name}: {count: 1, think: 10ms, run: flush, connect: ${name}}`;
  const run = resultOf(`
duration: 4s
warmup: 0s
servers: {${servers.map((name) => `${name}: {}`).join(', ')}}
workload:
  pgbench: {scale: 1}
  transactions: {flush: CHECKPOINT;}
  clients:
${servers.map(clientOf).join('\n')}
`);
  const requested = sum(
    servers.map((name) => run.metrics[`servers.${name}.checkpoints.requested`]!),
  );
  expect(requested).toBeGreaterThan(500);
  expect(run.marks!.length).toBeLessThanOrEqual(400);
  expect(sum(run.marks!.map(({ count }) => count))).toBe(requested);
  expect(run.marks!.filter(({ t, until }) => t < 3.9 && !(until! > t))).toEqual([]);
});

it('records the states of each server, with pauses and losses of power', () => {
  const { states } = resultOf(`
duration: 4s
servers: {main: {}, copy: {standby_of: main}}
workload:
  clients: {app: {count: 1, rate: 10/s, run: simple-update, connect: main}}
faults:
  - {at: 1s, pause: main, for: 1s}
  - {at: 3s, power_off: copy}
`);
  const spansOf = (name: string) =>
    states!
      .filter(({ server }) => server === name)
      .map(({ state, restriction, from, until }) => [state, restriction, from, until]);
  expect(spansOf('main')).toEqual([
    ['primary', null, 0, 1],
    ['primary', 'paused', 1, 2],
    ['primary', null, 2, 4],
  ]);
  expect(spansOf('copy')).toEqual([
    ['hot standby', null, 0, 3],
    ['crashed', 'off', 3, 4],
  ]);
});
