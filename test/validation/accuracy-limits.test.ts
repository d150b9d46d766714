import { expect, test } from 'vitest';
import {
  check,
  limitsOf,
  lowered,
  recordedLimits,
} from '../../validation/fidelity/guard/limits.ts';
import { workloadLimits } from '../../validation/fidelity/workloads/guard.ts';

const RECORDED = { tps: { error: 0.2, noise: 0.05 } };

test('a limit has the size of the mean error, and three standard deviations of noise', () => {
  const trials = [-0.1, -0.2, -0.3].map((tps) => ({ tps }));
  expect(limitsOf(trials)).toEqual({ tps: { error: 0.2, noise: 0.3 } });
});

test.each([0.23, -0.23, 0])('an error of %f passes', (tps) => {
  expect(check(RECORDED, () => ({ tps }))).toEqual([]);
});

test.each([0.24, -0.24])('an error of %f fails', (tps) => {
  expect(check(RECORDED, () => ({ tps }))).toEqual([
    'the error of tps grew from 20.0% to 24.0%, beyond its noise of 3.2%',
  ]);
});

test('a metric that is no longer predicted fails', () => {
  expect(check(RECORDED, () => ({}))).toEqual([expect.stringContaining('tps is missing')]);
});

test('one unlucky seed does not fail', () => {
  expect(check(RECORDED, (trial) => ({ tps: trial === 0 ? 0.3 : 0.2 }))).toEqual([]);
});

test.each([
  ['a larger error', { tps: { error: 0.21, noise: 0.02 } }],
  ['a fall within the noise', { tps: { error: 0.19, noise: 0.02 } }],
  ['a smaller error with far more noise', { tps: { error: 0.1, noise: 0.3 } }],
  ['a missing metric', {}],
])('recording ignores %s', (_, fresh) => {
  expect(lowered(RECORDED, fresh)).toEqual(RECORDED);
});

test('recording lowers an error that has clearly fallen, and adds a new metric', () => {
  const fresh = { tps: { error: 0.1, noise: 0.05 }, p50_ms: { error: 0.4, noise: 0.02 } };
  expect(lowered(RECORDED, fresh)).toEqual(fresh);
});

/** A guard must notice this growth of its error. */
const NOTICED_GROWTH = 0.15;
/** The bounds of the guards that would cost too much to make steadier. */
const WIDER: Readonly<Record<string, number>> = {
  // The latency depends on which processes share a core.
  'clients, calibrated: select-only, synchronous_commit on, 64 clients: p50_ms': 0.16,
  'clients, calibrated: select-only, synchronous_commit on, 64 clients: p99_ms': 0.2,
  // The real time is only 0.54 s, so this is 0.2 s.
  'failover-repeats, calibrated: kill, ttl 30 s, another led etcd: after_lease_s': 0.36,
  // A few reports evict the other statements' pages. The real reads vary by a factor of 4.5.
  'imports: parcels: small_cache_reads': 0.27,
};

test('no recorded guard is so noisy that it passes a much larger error', () => {
  const ofWorkloads = Object.entries(workloadLimits()).flatMap(([name, versions]) =>
    Object.entries(versions).map(([version, limits]) => [`${name} on ${version}`, limits] as const),
  );
  const lax = [...Object.entries(recordedLimits()), ...ofWorkloads].flatMap(([name, limits]) =>
    Object.entries(limits).flatMap(([metric, limit]) => {
      const growth = WIDER[`${name}: ${metric}`] ?? NOTICED_GROWTH;
      const found = check({ [metric]: limit }, () => ({ [metric]: limit.error + growth }));
      return found.length === 0 ? [`${name}: ${metric}`] : [];
    }),
  );
  expect(lax, 'make these steadier; see "Accuracy" in validation/README.md').toEqual([]);
});
