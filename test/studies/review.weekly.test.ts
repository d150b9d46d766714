/** The depths of a review, the runs that it reuses, and the verdict under each margin. */

import { expect, test } from 'vitest';
import { loadScenario } from '../../src/index.ts';
import { deriveOrThrow } from '../../src/studies/experiments/executor.ts';
import { TRANSACTION_PROFILES } from '../../src/studies/experiments/instruments/transactions.ts';
import { localSimulator } from '../../src/studies/local-simulator.ts';
import { review } from '../../src/studies/review/review.ts';
import { verdictOf } from '../../src/studies/review/verdict.ts';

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
