/** The depths of a review, the runs that it reuses, and the verdict under each margin. */

import { expect, test } from 'vitest';
import { loadScenario, simulate } from '../../src/index.ts';
import { deriveOrThrow } from '../../src/studies/experiments/executor.ts';
import { TRANSACTION_PROFILES } from '../../src/studies/experiments/instruments/transactions.ts';
import { localSimulator } from '../../src/studies/local-simulator.ts';
import { impliedBy } from '../../src/studies/review/implied.ts';
import { findHealthyMiss } from '../../src/studies/review/recovery/surviving-run.ts';
import { review } from '../../src/studies/review/review.ts';
import { verdictOf } from '../../src/studies/review/verdict.ts';
import { missedOf } from '../../src/studies/verdicts/judge.ts';

const SCREEN = { depth: 'screen', seed: 1, recovery: false } as const;
const CONFIRM = { ...SCREEN, depth: 'confirm' } as const;
const USUAL = { cpu: 0.5, disk: 0.7, isStated: false };

function loaded(values: object = {}) {
  const workload = { pgbench: { scale: 1 }, clients: { app: { count: 4, rate: '50/s' } } };
  const usual = { servers: { pg1: {} }, duration: '10s', workload, slo: ['latency.p99 < 500ms'] };
  const result = loadScenario(JSON.stringify({ ...usual, ...values }));
  if (!result.ok) throw new Error(JSON.stringify(result.problems));
  return result.runs[0];
}

function counting() {
  const local = localSimulator();
  const counts = { runs: 0, readings: 0 };
  const simulator = {
    ...local,
    simulate(requests) {
      counts.runs += requests.length;
      return local.simulate(requests);
    },
    async measure(requests) {
      counts.readings += requests.length;
      // Without a recovery, a review takes no other reading.
      return requests.map(({ run }) => TRANSACTION_PROFILES.takeReading(run, null, () => {}));
    },
  };
  return { simulator, counts };
}

test('a confirmation after a screening has the evidence and the runs of one alone', async () => {
  const run = loaded();
  const [alone, staged] = [counting(), counting()];
  const expected = await review(run, CONFIRM, alone.simulator);
  const screened = await review(run, SCREEN, staged.simulator);
  expect(staged.counts.runs).toBe(1);
  expect(verdictOf(screened.review, USUAL)).toMatchObject({ status: 'undecided', hasMargin: true });

  const confirmed = await review(run, CONFIRM, staged.simulator, screened.runs);
  expect(confirmed.review).toEqual(expected.review);
  expect(staged.counts).toEqual(alone.counts);
  expect(verdictOf(confirmed.review, USUAL).status).toBe('meets');

  const busy = { ...confirmed.review, saturations: [{ utilization: 0.92, text: 'it is full' }] };
  const margins = [USUAL, { ...USUAL, cpu: 0.95, isStated: true }, null];
  expect(margins.map((each) => verdictOf(busy, each).status)).toEqual([
    'overloaded',
    'meets',
    'meets',
  ]);
  const full = { ...confirmed.runs, saturations: busy.saturations };
  expect(margins.slice(0, 2).map((margin) => findHealthyMiss(full, { margin }))).toEqual([
    'it is full',
    null,
  ]);
  const tight = verdictOf(confirmed.review, { ...USUAL, cpu: 0, disk: 0, isStated: true });
  expect(tight).toMatchObject({ status: 'misses', hasMargin: false });
});

test('a known workload is not measured again, and gives the same evidence', async () => {
  const local = localSimulator();
  const { runs } = await review(loaded(), CONFIRM, local);
  const { baseline, ...jobs } = runs.everyJob;
  const place = (run) => deriveOrThrow(local, run, { 'postgresql.synchronous_commit': 'off' });
  const other = await place(loaded());
  const expected = await review(other, CONFIRM, local);
  expect(expected.runs.windows[0].result.digest).not.toBe(runs.windows[0].result.digest);

  const { simulator, counts } = counting();
  const known = { ...baseline, jobs, place };
  const screened = await review(other, { ...SCREEN, known }, simulator);
  expect(counts).toEqual({ runs: 1, readings: 0 });
  const confirmed = await review(other, { ...CONFIRM, known }, simulator, screened.runs);
  expect(confirmed.review).toEqual(expected.review);

  const again = counting();
  await review(loaded(), { ...SCREEN, known: baseline }, again.simulator);
  expect(again.counts).toEqual({ runs: 0, readings: 0 });
});

test("a scenario's own faults decide the checks about them", async () => {
  const faults = [{ at: '2s', power_off: 'pg1', for: '3s' }];
  const slo = ['outage.write < 1s', 'outage.write < 1min'];
  const run = loaded({ duration: '30s', faults, slo });
  const { review: found } = await review(run, CONFIRM, localSimulator());
  expect(found.checks.map(({ holds, undecided = false }) => [holds, undecided])).toEqual([
    [false, false],
    [true, false],
  ]);
});

test('a cycle is run near a limit or on request, and otherwise not', async () => {
  const local = localSimulator();
  const cyclesIn = ({ loaded: all, windows, forLimits }) =>
    all.length - windows.length + forLimits.length;
  const plain = await review(loaded(), CONFIRM, local);
  const p99 = plain.review.groups[0].latency.p99;
  const near = await review(loaded({ slo: [`latency.p99 < ${1150 * p99}ms`] }), CONFIRM, local);
  const asked = await review(loaded(), { ...CONFIRM, cycle: true }, local);
  expect([plain, near, asked].map(({ runs }) => cyclesIn(runs))).toEqual([0, 1, 1]);
});

test('a window that does less work than its reference misses an implied check', async () => {
  const closed = (think: string) =>
    loaded({ workload: { pgbench: { scale: 1 }, clients: { app: { count: 4, think } } } });
  const local = localSimulator();
  const { runs } = await review(closed('20ms'), SCREEN, local);
  const missedWith = async (think: string) => {
    const place = (run) => deriveOrThrow(local, run, { 'workload.clients.app.think': think });
    const known = { ...runs.given, implied: runs.windows.map(impliedBy), place };
    const found = await review(closed(think), { ...SCREEN, known }, local);
    return missedOf(verdictOf(found.review, USUAL).checks).map(({ text }) => text);
  };
  expect(await missedWith('19ms')).toEqual([]);
  expect(await missedWith('40ms')).toEqual([expect.stringMatching(/^throughput.tps >= /)]);
});

test('the whole run judges a limit from its own start, as a plain run does', async () => {
  const run = loaded({
    duration: '3s',
    start: { buffers: 'cold', os_cache: 'cold' },
    hardware: { db: { disk: 'gp3' } },
    workload: { pgbench: { scale: 1 }, clients: { app: { rate: '50/s', run: 'select-only' } } },
    slo: ['latency.p50 < 0.6ms'],
  });
  const statusWith = async (whole: boolean) =>
    verdictOf((await review(run, { ...CONFIRM, whole }, localSimulator())).review, null).status;
  expect(simulate(run).verdict).toBe('failed');
  expect([await statusWith(false), await statusWith(true)]).toEqual(['meets', 'misses']);
});

test('a brief recovery judges downtime by the standard failure, also in a screening', async () => {
  const run = loaded({ slo: ['outage.write < 60s'] });
  const found = await review(run, { ...SCREEN, briefRecovery: true }, localSimulator());
  expect(found.runs.faults?.samples).toHaveLength(1);
  // The only server returns with its host, after five minutes.
  expect(found.review.checks[0].left).toBeGreaterThan(290);
  expect(verdictOf(found.review, null).status).toBe('misses');
});

test('a cycle that must miss its limit can end early', async () => {
  const run = loaded({ slo: ['latency.p99 < 1us'] });
  const found = await review(run, { ...CONFIRM, cycle: true, stopsEarly: true }, localSimulator());
  expect(found.runs.loaded.at(-1)?.isStopped).toBe(true);
  expect(missedOf(found.review.checks)).toHaveLength(1);
});

test("the peak after a required loss is run on the successor's machine", async () => {
  const local = localSimulator();
  const hardware = { fast: { cores: 2, speed: 4 }, slow: { cores: 2, speed: 0.25 } };
  const app = { count: 4, rate: '20/s', run: { 'select-only': 1, 'simple-update': 1 } };
  const shared = { hardware, workload: { pgbench: { scale: 1 }, clients: { app } } };
  const p99On = async (name) => {
    const alone = loaded({ ...shared, servers: { pg1: { hardware: name } } });
    return (await review(alone, CONFIRM, local)).review.groups[0].latency.p99;
  };
  const [fast, slow] = [await p99On('fast'), await p99On('slow')];
  const connect = { hosts: 'all', target_session_attrs: 'read-write', connect_timeout: '2s' };
  const pair = loaded({
    hardware,
    servers: { pg1: { hardware: 'fast' }, pg2: { hardware: 'slow', standby_of: 'pg1' } },
    patroni: {},
    workload: { ...shared.workload, clients: { app: { ...app, connect, socket_timeout: '5s' } } },
    slo: [`latency.p99 < ${(500 * (fast + slow)).toFixed(3)}ms`],
    drill: { survive: { loss: 'host' } },
  });

  const { review: found } = await review(pair, { ...CONFIRM, recovery: true }, local);
  const { afterwards } = found.recovery.losses.find(({ part }) => part === 'pg1');
  expect(afterwards.basis).toBe('simulated');
  expect(Math.abs(afterwards.p99 / slow - 1)).toBeLessThan(0.25);
  expect(found.checks.map(({ holds }) => holds)).toEqual([true, false]);
});
