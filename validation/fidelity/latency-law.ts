/**
 * Turns the quantiles of a measured loop into equally likely latency samples. Latencies are uniform
 * between two quantiles. Beyond the last quantile they follow a power law up to the maximum, which
 * was seen once.
 */
import type { LatencyTest } from './calibration-data.ts';
import { mean } from './statistics.ts';

const SAMPLES = 10_000;

const QUANTILES = [
  ['min_us', 0],
  ['p1_us', 0.01],
  ['p10_us', 0.1],
  ['p25_us', 0.25],
  ['p50_us', 0.5],
  ['p75_us', 0.75],
  ['p90_us', 0.9],
  ['p95_us', 0.95],
  ['p99_us', 0.99],
  ['p999_us', 0.999],
] as const;

/** Ten thousand latencies in microseconds, ascending; repeats of a test are averaged by rank. */
export function samplesOf(tests: readonly LatencyTest[]): number[] {
  const repeats = tests.map(samplesOfOne);
  return Array.from({ length: SAMPLES }, (_, i) => mean(repeats.map((samples) => samples[i]!)));
}

function samplesOfOne(test: LatencyTest): number[] {
  const known = QUANTILES.flatMap(([name, p]): [number, number][] => {
    const value = test[name];
    return value === undefined ? [] : [[p, value]];
  });
  const [p, last] = known.at(-1) ?? [0, 0];
  const { n = 0, max_us: longest = last } = test;
  const power = n * (1 - p) > 1 ? Math.log(longest / last) / Math.log(n * (1 - p)) : 0;
  return Array.from({ length: SAMPLES }, (_, i) => {
    const at = (i + 0.5) / SAMPLES;
    return at <= p ? interpolate(known, at) : last * ((1 - p) / (1 - at)) ** power;
  });
}

function interpolate(known: readonly (readonly [number, number])[], p: number): number {
  const after = known.findIndex(([q]) => q >= p);
  if (after < 0) return known.at(-1)?.[1] ?? 0;
  if (after === 0) return known[0]![1];
  const [fromP, from] = known[after - 1]!;
  const [toP, to] = known[after]!;
  return from + ((p - fromP) / (toP - fromP)) * (to - from);
}
