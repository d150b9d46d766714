/**
 * Two laws of `slo`, for every metric of the catalog: work of which nothing succeeded passes no
 * check, and a timeout or a cancellation meets no time limit. The oracle is each scenario's design.
 */

import { describe, expect, test } from 'vitest';
import { judged, parsed } from '../../scripts/verdicts/trial.ts';
import { METRICS } from '../../src/measure/catalog.ts';
import { MetricSheet } from '../../src/measure/family.ts';
import { TimedAttempts } from '../../src/measure/latency/attempts.ts';
import { Measures } from '../../src/measure/measures.ts';
import { resolveMetric } from '../../src/measure/resolve.ts';
import { judgeCheck } from '../../src/run/judge/judge.ts';
import { seedInterval } from '../../src/run/luck/variation.ts';
import { requirementOf } from '../../src/run/requirements.ts';
import { restsOnServed } from '../../src/studies/fast/requests.ts';
import { acrossSeeds, judge } from '../../src/studies/verdicts/judge.ts';
import { plannedResult } from '../helpers/planned-metrics.ts';
import { planningServer } from '../helpers/planning-server.ts';
import { Stage } from '../measure/stage.ts';

const postgres = planningServer();

const resultOf = (values: object, workload: object) =>
  plannedResult(postgres(), { duration: '12s', servers: { a: {} }, workload, ...values });

const generous = (name: string, result) => judged(`${name} < 1000000`, result);

/** Returns the names of a run's metrics that are selected and pass a limit that any value meets. */
function passing(result, isSelected): string[] {
  const names = Object.keys(result.metrics).filter((name) => {
    const metric = resolveMetric(name);
    return metric && metric.statistic !== 'count' && isSelected(metric);
  });
  expect(names).not.toEqual([]);
  return names.filter((name) => generous(name, result).holds);
}

const POSTS = {
  schema: 'CREATE TABLE posts (id bigserial PRIMARY KEY, title text)',
  statistics: { posts: { rows: 1000 } },
  transactions: {
    create: "INSERT INTO posts (title) VALUES ('x');",
    edit: "UPDATE posts SET title = 'y' WHERE id = 1;",
    find: 'SELECT * FROM posts WHERE id = 1;',
    hold: 'BEGIN;\nLOCK TABLE posts;\n\\sleep 4 s\nCOMMIT;',
  },
};
const APP = { count: 20, rate: '5/s', run: 'find' };

test('every distribution of times declares its samples', () => {
  const times = METRICS.filter(({ kind, unit }) => kind === 'distribution' && unit === 'seconds');
  expect(times.filter(({ meaning }) => !meaning.samples).map(({ name }) => name)).toEqual([]);
});

describe('work of which nothing succeeded passes no check', () => {
  test('of a total, whose counts are metrics of the catalog', () => {
    for (const { name: pattern, meaning, kind } of METRICS) {
      const countedBy = meaning.samples?.countedBy;
      if (!countedBy) continue;
      const stem = pattern.replace(/<\w+>/g, 'x').replace(/\{(\w+).*?\}/g, '$1');
      const name = kind === 'gauge' ? `${stem}.max` : stem;
      const counts = countedBy.map((each) => /^\w+\.(x\.)?/.exec(name)[0] + each);
      const holdsWith = (count: number) => {
        const metrics = Object.fromEntries([[name, 0], ...counts.map((each) => [each, count])]);
        return generous(name, { metrics: { 'commits.acknowledged': 1, ...metrics } }).holds;
      };
      expect(counts.filter((each) => !resolveMetric(each))).toEqual([]);
      expect([name, holdsWith(0), holdsWith(1)]).toEqual([name, false, true]);
    }
  });

  test('of the requests or of the load, if the server refuses every write', async () => {
    const app = { ...APP, run: 'edit', reread: '100%', connect: 'b' };
    const servers = { a: {}, b: { standby_of: 'a' } };
    const result = await resultOf({ servers }, { ...POSTS, clients: { app } });
    // The scenario asks for no repair.
    const isOfWork = ({ samples, needs, concern }) =>
      (samples && concern !== 'recovery') || needs || concern === 'utilization';
    expect(passing(result, isOfWork)).toEqual([]);
  });

  test.each([{}, { count: 40, rate: '1/s' }])('of the load %j beside a probe', async (load) => {
    const app = { ...APP, ...load, run: 'edit', connect: 'b' };
    const probe = { every: '1s', run: 'find', connect: 'a' };
    const servers = { a: {}, b: { standby_of: 'a' } };
    const result = await resultOf({ servers }, { ...POSTS, clients: { app, probe } });
    const check = parsed('servers.b.cpu.utilization < 60%');
    expect(judged(check.text, result).basis).toBe('none-finished');
    expect(restsOnServed({ small: result, windows: [] } as never, check)).toBe(true);
  });

  test('of a job that is still in progress', () => {
    const sheet = new MetricSheet(10e9);
    const name = 'servers.a.checkpoints.duration';
    new TimedAttempts('finished').report(sheet, name, [5e9]);
    const result = { metrics: {}, requests: Object.fromEntries(sheet.figures) };
    expect(judged(`${name}.max < 6s`, result).basis).toBe('none-finished');
    expect(judged(`${name}.max < 4s`, result)).toMatchObject({ holds: false, left: 5 });

    // It does not overrule a run in which the job finished.
    const check = parsed(`${name}.max < 9s`);
    const small = { metrics: { [`${name}.max`]: 8, [`${name}.count`]: 1 } };
    const peaks = [result, small].map((result) => ({ result, run: { scenario: { slo: [] } } }));
    const requirement = { ...requirementOf(check), needs: 'window' } as never;
    expect(judge(requirement, { peaks: peaks.slice(0, 1) } as never).lacks).toBe('time');
    expect(judge(requirement, { peaks } as never).holds).toBe(true);
    const windows = [{ level: { job: null }, result }];
    expect(restsOnServed({ small, windows } as never, check)).toBe(false);
  });
});

describe('a timeout or a cancellation meets no time limit', () => {
  const main = {
    server: 'a',
    pool_mode: 'transaction',
    default_pool_size: 1,
    query_wait_timeout: '1s',
  };
  const pool = { preset: 'hikaricp', maximumPoolSize: 1, connectionTimeout: '1s' };

  test.each([
    ['PgBouncer', { pgbouncer: { main } }, { connect: 'pgbouncer.main' }],
    ['a pool', {}, { pool }],
    ['lock_timeout', {}, { options: '-c lock_timeout=100ms' }],
    ['socket_timeout', {}, { socket_timeout: '1s' }],
  ])('of %s', async (_, values, client) => {
    const app = { ...APP, ...client };
    const ops = { at: '2s', run: 'hold', connect: 'a' };
    const isLongest = ({ samples, definition, statistic, subject, operation }) =>
      ['app', 'find', 'main'].includes(subject) &&
      samples &&
      definition.unit === 'seconds' &&
      statistic === 'max' &&
      operation !== 'write';
    const blocked = await resultOf(values, { ...POSTS, clients: { app, ops } });
    expect(passing(blocked, isLongest)).toEqual([]);

    const healthy = await resultOf(values, { ...POSTS, clients: { app } });
    const all = Object.keys(healthy.metrics).filter((name) => isLongest(resolveMetric(name)));
    expect(passing(healthy, isLongest)).toEqual(all);

    // Neither an estimate nor a study's other peak hides the timeouts.
    const check = parsed('transactions.find.execution_time.max < 100s');
    const peaks = [healthy, blocked].map((result) => ({ result, run: { scenario: { slo: [] } } }));
    expect.soft(judge(requirementOf(check), { peaks } as never).lacks).toBe('successes');
    const [pass, open] = peaks.map((whole) => judge(requirementOf(check), { whole } as never));
    expect(acrossSeeds([pass, open, open])).toBe(open);
    expect(
      peaks.map(({ result }) => restsOnServed({ small: result, windows: [] } as never, check)),
    ).toEqual([false, true]);
  });

  test('of a recovery conflict, however many other requests succeed', async () => {
    const servers = { a: {}, b: { standby_of: 'a' } };
    const report = 'SELECT title, pg_sleep(8) FROM posts WHERE id = 1;';
    const clients = {
      app: { ...APP, rate: '20/s', connect: 'a' },
      job: { at: '1s', run: 'report', connect: 'b' },
      ops: { at: '2s', run: 'hold', connect: 'a' },
    };
    const result = await resultOf(
      { servers, postgresql: { max_standby_streaming_delay: '1s' }, accept_gaps: ['workload'] },
      { ...POSTS, transactions: { ...POSTS.transactions, report }, clients },
    );
    expect(generous('clients.job.latency.p50', result).reason).toMatch(/^0 of 1 finished/);
    expect(generous('latency.max', result).basis).toBe('unserved-requests');
    expect(generous('clients.app.latency.max', result).holds).toBe(true);
  });
});

test.each([
  ['b', 1],
  ['a', 0],
])('a row with a generated key is read back from %s', async (reader, stale) => {
  const servers = { a: {}, b: { standby_of: 'a', recovery_min_apply_delay: '5s' } };
  const routing = { split: { writes: 'a', reads: [reader] } };
  const app = { ...APP, run: 'create', reread: '100%', connect: 'routing.split' };
  const { metrics } = await resultOf({ servers, routing }, { ...POSTS, clients: { app } });
  expect(metrics['reads.total']).toBe(metrics['commits.acknowledged']);
  expect(metrics['reads.stale_fraction']).toBe(stale);
});

test('fresh rereads do not pass a limit that the stale reads of a cache exceed', () => {
  const metrics = { 'reads.total': 9, 'reads.stale': 0, 'cache.stale_reads': 5 };
  expect(judged('reads.stale == 0', { metrics }).basis).toBe('stale-cache');
  expect(judged('reads.stale < 6', { metrics }).holds).toBe(true);

  const slo = ['reads.stale == 0', 'cache.stale_fraction < 5%'].map(parsed);
  expect(judgeCheck(slo[0], 'slo', { run: { metrics }, slo }).holds).toBe(true);
});

test('a run without faults meets limits on repairs, and names untested invariants', async () => {
  const clients = { app: { ...APP, run: 'edit' } };
  const result = await resultOf({ invariants: ['noAcknowledgedLoss'] }, { ...POSTS, clients });
  for (const name of ['rewind.time', 'basebackup.time', 'checkpoints.sync_time'])
    expect.soft(generous(`servers.a.${name}`, result).holds).toBe(true);
  expect(result.verdict).toBe('held');
  expect(result.warnings.join()).toMatch(/no fault tested noAcknowledgedLoss.*pgherd hunt/);
});

test('waits and jobs that are already too late fail their limits', async () => {
  const pgbouncer = { p: { server: 'a', pool_mode: 'transaction' } };
  const faults = [
    { at: '2s', connection_storm: { target: 'a', count: 150 } },
    { at: '6s', pooler_command: { target: 'pgbouncer.p', command: 'pause' } },
  ];
  const clients = {
    app: { ...APP, connect: 'pgbouncer.p' },
    // The pause closes the pooler's connections, which lets the job in.
    job: { at: '3s', run: 'find', connect: 'a' },
  };
  const result = await resultOf({ pgbouncer, faults }, { ...POSTS, clients });
  for (const name of ['pgbouncer.p.wait.p99', 'clients.job.latency.max']) {
    expect.soft(judged(`${name} < 2s`, result).left).toBeGreaterThan(2);
  }
  expect(generous('pgbouncer.p.wait.p99', result).undecided).toBe(true);
});

test.each(
  METRICS.filter(({ meaning }) => meaning.samples?.incomplete === 'ranked').map(({ name }) => name),
)('the longest %s is judged by how its samples ended', (pattern) => {
  const name = pattern.replace(/<\w+>/g, 'x').replace(/\{(\w+).*?\}/g, '$1');
  const holdsWith = (ending, open: number[] = []) => {
    const [sheet, attempts] = [new MetricSheet(100e9), new TimedAttempts('finished')];
    for (let i = 0; i < 200; i++) attempts.record(1e9);
    attempts.record(1e6, ending);
    sheet.put('clients.x.latency.count', 200);
    attempts.report(sheet, name, open);
    const [metrics, requests] = [
      Object.fromEntries(sheet.values),
      Object.fromEntries(sheet.figures),
    ];
    return judged(`${name}.max < 60s`, { metrics, requests }).holds;
  };
  expect(resolveMetric(`${name}.max`)).toBeTruthy();
  expect([holdsWith('refused'), holdsWith('cancelled')]).toEqual([true, false]);
  expect([holdsWith('finished', [2e9]), holdsWith('finished', [50e9])]).toEqual([true, false]);
});

test.each([
  [1, true],
  [100, false],
])('a second checkpoint or backup lasts %d s', (age, holds) => {
  for (const isCrashed of [false, true]) {
    const stage = new Stage();
    const measures = new Measures(stage.observed);
    stage.at(5).postgres.checkpointCompleted.emit(0, 1, 5e9, 0);
    stage.postgres.rebuilt.emit(1, 0, 1, 5e9);
    stage.postgres.checkpoint.emit(0, 0, 0);
    stage.postgres.rebuilding.emit(1, 0, 1);
    stage.at(5 + age);
    if (isCrashed) stage.crash(0, 0);
    if (isCrashed && !holds) stage.postgres.rebuilding.emit(1, 0, 0);

    const { metrics, requests } = measures.finish();
    const result = { metrics: Object.fromEntries(metrics), requests };
    for (const name of [
      'pg1.checkpoints.sync_time',
      'pg1.checkpoints.duration.max',
      'pg2.basebackup.time',
    ])
      expect.soft(generous(`servers.${name}`, result).holds, name).toBe(holds);
  }
});

test('a checkpoint or a rewind that a crash ends meets no limit', () => {
  const stage = new Stage();
  const measures = new Measures(stage.observed);
  stage.at(1).postgres.checkpoint.emit(0, 0, 0);
  stage.at(2).postgres.checkpointCompleted.emit(0, 1, 1e9, 0);
  stage.at(3).postgres.checkpoint.emit(0, 0, 0);
  stage.postgres.rebuilding.emit(1, 1, 1);
  stage.at(43).crash(0, 0);

  const { metrics, requests } = measures.finish();
  const result = { metrics: Object.fromEntries(metrics), requests };
  expect(generous('servers.pg1.checkpoints.duration.max', result).basis).toBe('unserved-requests');
  expect(generous('servers.pg2.rewind.time', result).basis).toBe('none-finished');
  expect(generous('servers.pg2.basebackup.time', result).holds).toBe(true);
});

test.each([
  ['subscriptions.s.lag.max', 0, 'subscriptions.s.delay.count'],
  ['subscriptions.s.lag.max', 0.01, 'subscriptions.s.delay.count'],
  ['subscriptions.s.missing', 0, 'subscriptions.s.delay.count'],
  ['subscriptions.s.ahead', 0, 'subscriptions.s.delay.count'],
  ['subscriptions.s.repeated', 0, 'subscriptions.s.delay.count'],
  ['multi_primary.unapplied', 0, 'multi_primary.delay.count'],
  ['multi_primary.diverged_rows', 0, 'multi_primary.delay.count'],
  ['resharding.moved_fraction', 0, 'resharding.moves.completed'],
  ['cache.lost_invalidations', 0, 'commits.acknowledged'],
])('%s at %d needs %s', (name, value, work) => {
  const after = (count: number) =>
    judged(`${name} < 1`, { metrics: { [name]: value, [work]: count } });
  expect(after(0)).toMatchObject({ undecided: true, basis: 'no-work' });
  expect(after(5).holds).toBe(true);
});

test('the delay of a stalled subscription does not depend on the seed', () => {
  const prefix = 'subscriptions.s.';
  const name = `${prefix}delay.p99`;
  const metrics = { [name]: 20, [`${prefix}delay.count`]: 200 };
  const scenario = { workload: { clients: new Map() } };
  const intervalWith = (unfinished: object[]) =>
    seedInterval(
      scenario as never,
      { metrics, outages: [], unfinished } as never,
      resolveMetric(name)!,
    );
  expect(intervalWith([])).not.toBeNull();
  expect(intervalWith([{ kind: 'replica', subject: 's' }])).toBeNull();
});
