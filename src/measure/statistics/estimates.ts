import { normalQuantile } from '../../kernel/arithmetic.ts';
import { incompleteBeta, incompleteGamma } from './special-functions.ts';

/**
 * Statistics over several runs. Runs of one variant differ only in their seed. Runs of two variants
 * with the same seed share their random numbers, so they are compared in pairs.
 */

/** A mean with its confidence interval; the bounds are null for a single observation. */
export interface Estimate {
  mean: number;
  low: number | null;
  high: number | null;
  n: number;
  /** The smallest and the largest observation. */
  min: number;
  max: number;
}

export interface Interval {
  low: number;
  high: number;
}

/**
 * The mean of independent observations with its confidence interval by Student's t. Nulls (a metric
 * that was not observed in a run) are left out; null if nothing remains.
 */
export function estimate(
  observations: readonly (number | null)[],
  confidence = 0.95,
): Estimate | null {
  const values = observations.filter((value) => value !== null);
  const n = values.length;
  if (n === 0) return null;
  // sum offsets from the first value, so that equal observations have an exact mean
  const [first] = values as [number];
  const mean = first + values.reduce((sum, value) => sum + (value - first), 0) / n;
  const min = values.reduce((least, value) => Math.min(least, value));
  const max = values.reduce((most, value) => Math.max(most, value));
  if (n === 1) return { mean, low: null, high: null, n, min, max };
  const squares = values.reduce((sum, value) => sum + (value - mean) * (value - mean), 0);
  const half = studentQuantile((1 + confidence) / 2, n - 1) * Math.sqrt(squares / (n - 1) / n);
  return { mean, low: mean - half, high: mean + half, n, min, max };
}

/**
 * The mean of `treatment - base`, run by run, with its confidence interval. Both lists are in order
 * of seed; a pair in which one is null is left out; null if no pair remains.
 */
export function pairedDifference(
  base: readonly (number | null)[],
  treatment: readonly (number | null)[],
  confidence = 0.95,
): Estimate | null {
  const differences: number[] = [];
  for (let i = 0; i < Math.min(base.length, treatment.length); i++) {
    const before = base[i] ?? null;
    const after = treatment[i] ?? null;
    if (before !== null && after !== null) differences.push(after - before);
  }
  return estimate(differences, confidence);
}

/** The cumulative distribution function of Student's t. */
export function studentProbability(t: number, degrees: number): number {
  const tail = incompleteBeta(degrees / (degrees + t * t), degrees / 2, 0.5) / 2;
  return t < 0 ? tail : 1 - tail;
}

/** A summary over seeds needs the same quantile for every metric of every variant. */
const STUDENT_QUANTILES = new Map<string, number>();

/** The quantile of Student's t, found by bisection to nearly full precision. */
export function studentQuantile(p: number, degrees: number): number {
  if (p === 0.5) return 0;
  if (p < 0.5) return -studentQuantile(1 - p, degrees);
  const key = `${p} ${degrees}`;
  const known = STUDENT_QUANTILES.get(key);
  if (known !== undefined) return known;
  let high = 1;
  while (studentProbability(high, degrees) < p) high *= 2;
  const quantile = bisect((t) => studentProbability(t, degrees) < p, 0, high);
  STUDENT_QUANTILES.set(key, quantile);
  return quantile;
}

/** Wilson's interval (1927) for a probability, given `successes` in `trials`. */
export function wilsonInterval(successes: number, trials: number, confidence = 0.95): Interval {
  if (trials === 0) return { low: 0, high: 1 };
  const z = normalQuantile((1 + confidence) / 2);
  const share = successes / trials;
  const scale = 1 + (z * z) / trials;
  const centre = (share + (z * z) / (2 * trials)) / scale;
  const variance = (share * (1 - share)) / trials + (z * z) / (4 * trials * trials);
  const half = (z * Math.sqrt(variance)) / scale;
  return {
    low: successes === 0 ? 0 : Math.max(0, centre - half),
    high: successes === trials ? 1 : Math.min(1, centre + half),
  };
}

/** Garwood's exact interval (1936) for the mean of a Poisson distribution, given one count. */
export function poissonInterval(count: number, confidence = 0.95): Interval {
  const tail = (1 - confidence) / 2;
  const start = count + 10 * Math.sqrt(count + 1) + 10;
  const invert = (shape: number, p: number) =>
    bisect((mean) => incompleteGamma(shape, mean) < p, 0, start);
  return {
    low: count === 0 ? 0 : invert(count, tail),
    high: invert(count + 1, 1 - tail),
  };
}

/** Finds the point between `from` and `to` at which `holds` turns false. */
function bisect(holds: (x: number) => boolean, from: number, to: number): number {
  let low = from;
  let high = to;
  for (let i = 0; i < 200 && high - low > 1e-14 * high; i++) {
    const middle = (low + high) / 2;
    if (holds(middle)) low = middle;
    else high = middle;
  }
  return (low + high) / 2;
}
