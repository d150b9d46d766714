/** The default output states each harm once, and none that the run does not have. */
import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import type { RunResult } from '../../src/measure/result.ts';
import { mainResultTable } from '../../src/report/result-table.ts';
import { renderBrief } from '../../src/report/terminal/brief.ts';
import { plainStyle } from '../../src/report/terminal/style.ts';
import { simulate } from '../../src/run/simulate.ts';
import { shippedPlans } from '../../src/sql/planner/cache.ts';
import { load } from '../scenario/support.ts';
import { failover, proseOf, run } from './fixtures.ts';

const BASE = `
duration: 30s
servers: {pg1: {}}
workload:
  pgbench: {scale: 1}
  transactions: {slow: SELECT pg_sleep(1);}
  clients: {app: {count: 8, rate: 20/s, run: simple-update, connect: pg1}}`;
const APP = 'workload.clients.app';
const CRASH = 'faults=[{at: 22s, for: 2s, crash: pg1}]';
const CONCLUDED = { ...failover, conclusion: { text: 'It is so.', withheld: null } };

const play = (...set: string[]) => simulate(load(BASE, { set }).runs[0], { samplesWaits: true });
const brief = (one: RunResult, report = failover): string =>
  renderBrief({ ...report, runs: [one] }, plainStyle()).replace(/\s+/g, ' ');

describe('after a logical cutover', () => {
  const text = readFileSync('scenarios/replication/logical-upgrade.yaml', 'utf8');
  const entries = (variant: string, kind: string, set: string[] = []) => {
    const { runs } = load(text, { plans: shippedPlans, set });
    const { unfinished = [] } = simulate(runs.find((each) => each.variant === variant));
    return unfinished.filter((each) => each.kind === kind);
  };

  test.each(['commits', 'primary'])('the old server leaves no entry of the kind %s', (kind) => {
    expect(entries('base', kind)).toEqual([]);
  });

  test('only the commits that the subscriber has not applied are at risk', () => {
    const [{ since }] = entries('ddl-on-the-new', 'commits');
    expect(since).toBeCloseTo(4, 0);
  });

  test('commits stay at risk if the publication leaves changes out', () => {
    expect(entries('base', 'commits', ['logical.upgrade.publish=[insert]'])).toHaveLength(1);
  });
});

test('the outage of all clients begins when the last group goes down', () => {
  const group = '{count: 2, rate: 20/s, run: select-only, connect';
  const { warnings } = play(
    'servers.pg2={standby_of: pg1}',
    `${APP}=${group}: pg1}`,
    `workload.clients.early=${group}: pg2}`,
    'faults=[{at: 5s, for: 1h, pause: pg2}, {at: 20s, for: 1h, pause: pg1}]',
  );
  const text = warnings.find((each) => each.includes('still down'));
  expect(text).toMatch(/^reads were still down .* began at 20\.\d s: .*pg1 is paused/);
});

test('a period with a surge is not called normal running', () => {
  const surge = 'workload.clients.surge={count: 8, rate: 60/s, run: select-only, starts: 8s}';
  expect(brief(play(CRASH, surge))).toContain('throughput before the disruption');
  expect(brief(play(CRASH))).toContain('throughput, normal running');
});

test('writes that are blocked for under a second do not have a downtime of 0 s', () => {
  const lock = 'BEGIN;\\nLOCK TABLE pgbench_accounts;\\n\\\\sleep 500 ms\\nCOMMIT;';
  const blocked = play(
    `workload.transactions.lock="${lock}"`,
    'workload.clients.admin={count: 1, think: 1h, starts: 9s, run: lock}',
  );
  const downtime = (one: RunResult) => mainResultTable([one]).columns[0].value('outage.write');
  expect(downtime(blocked)).toBeGreaterThan(0.4);
  expect(downtime(play())).toBe(0);
});

test('commits in doubt are stated', () => {
  expect(proseOf(run({ metrics: { 'commits.unknown': 3 } }))).toMatch(
    /clients never learn the outcome of 3 commits/i,
  );
});

test('a replaced primary that stays down is stated, unless a fault keeps it down', () => {
  const replaced = play(
    'servers.pg2={standby_of: pg1}',
    'faults=[{at: 5s, crash: pg1}, {at: 7s, promote: pg2}]',
  );
  const unfinished = replaced.unfinished.map((each) => ({ ...each, down: each.down && 'other' }));
  expect(proseOf(replaced)).not.toContain('pg1 had not been running');
  expect(proseOf({ ...replaced, unfinished })).toContain('pg1 had not been running');
});

test('an overload that ends before a downtime is stated', () => {
  const t = Array.from({ length: 30 }, (_, i) => i);
  const inSurge = (usual: number, value: (at: number) => number) => ({
    t,
    v: t.map((at) => (at >= 5 && at < 15 ? value(at) : usual)),
  });
  const withSurge = (completed: number): RunResult => {
    const crashed = play(CRASH);
    const series = {
      'offered.tps': inSurge(20, () => 100),
      'throughput.tps': inSurge(20, () => completed),
      'latency.mean': inSurge(0.01, (at) => at / 3),
    };
    return { ...crashed, series };
  };
  expect(proseOf(withSurge(50))).toMatch(
    /overloaded: from 5 s to 15 s, outside the downtime, it completes 50\S* of the 100/,
  );
  expect(proseOf(withSurge(99))).not.toContain('overloaded');
});

test('the backlog of a downtime is no overload', () => {
  expect(proseOf(play(CRASH, `${APP}.run=slow`, `${APP}.rate=4/s`))).not.toContain('overloaded');
  expect(proseOf(play(CRASH))).not.toContain('overloaded');
});

test('an overload is stated once', () => {
  const overloaded = play(`${APP}.run=slow`);
  for (const report of [failover, CONCLUDED])
    expect(brief(overloaded, report).match(/overloaded/g)).toHaveLength(1);
});

test.each([
  ['that works only in the warm-up', 'think: 1h, starts: 1s', false],
  ['that ends in the warm-up', 'ends: 1s', false],
  ['with a negligible rate', 'rate: 0.001/s', false],
  ['that starts too late to connect', 'starts: 4.9999s', true],
])('a group %s is stated only if it is not idle by design', (_, keys, isStated) => {
  const idle = `workload.clients.idle={count: 1, run: select-only, ${keys}}`;
  const text = proseOf(play('duration=5s', 'warmup=2s', idle));
  expect(text.includes('began no transaction')).toBe(isStated);
});

test.each([
  ['max', false],
  ['end', false],
  ['mean', true],
])('beside a row for their %s, dead rows are stated in words: %s', (statistic, isStated) => {
  const metric = `servers.pg1.tables.jobs.dead_tuples.${statistic}`;
  const symptom = { kind: 'growth', text: 'rows pile up', pile: { server: 'pg1', table: 'jobs' } };
  const diagnoses = [{ clients: [], symptom, cause: null, chain: [] }];
  const bloated = run({ metrics: { [metric]: 5000 }, diagnoses });
  const figures = [{ label: 'dead rows', metric }];
  expect(brief(bloated, CONCLUDED)).toContain('pile up');
  expect(brief({ ...bloated, figures }, CONCLUDED).includes('pile up')).toBe(isStated);
});
