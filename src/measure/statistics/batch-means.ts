/**
 * Output analysis of one long run: a confidence interval by the method of batch means, and the end
 * of the warm-up by the marginal standard error rule (MSER).
 */
import { studentQuantile } from './estimates.ts';

/** The number of batches behind an interval. */
export const BATCHES = 20;
const STUDENT = studentQuantile(0.975, BATCHES - 1);
/** The correction for correlation grows without bound, so the correlation is capped. */
const MOST_CORRELATION = 0.9;
/** The first batches are a warm-up only if their mean is this many standard errors off. */
const STANDARD_ERRORS = 5;

export function meanOf(values: readonly number[]): number {
  const [first = 0] = values; // offsets from the first value keep the mean of equal values exact
  return first + values.reduce((sum, value) => sum + (value - first), 0) / values.length;
}

function squaresAround(values: readonly number[], centre: number): number {
  return values.reduce((sum, value) => sum + (value - centre) * (value - centre), 0);
}

/** Returns the lag-1 autocorrelation; 0 if the values differ only by rounding errors. */
export function autocorrelation(values: readonly number[]): number {
  const mean = meanOf(values);
  const squares = squaresAround(values, mean);
  if (squares <= 1e-18 * mean * mean * values.length) return 0;
  let products = 0;
  for (let i = 1; i < values.length; i++) products += (values[i]! - mean) * (values[i - 1]! - mean);
  return products / squares;
}

/**
 * Returns the half-width of the 95% confidence interval of `estimate`, the statistic of the whole
 * run, from the same statistic of `BATCHES` consecutive batches. The variance is taken around the
 * estimate (sectioning), which also covers the bias of a quantile in small batches, and is
 * multiplied by (1 + r) / (1 - r) for a positive lag-1 autocorrelation r.
 */
export function halfWidth(batches: readonly number[], estimate: number): number {
  const variance = squaresAround(batches, estimate) / (BATCHES - 1);
  const r = Math.min(MOST_CORRELATION, Math.max(0, autocorrelation(batches)));
  return STUDENT * Math.sqrt(((variance / BATCHES) * (1 + r)) / (1 - r));
}

/**
 * Returns the number of leading batches that belong to a warm-up. MSER picks the truncation that
 * minimizes the standard error of the rest. The result is 0 if that truncation is within the noise
 * or moves the mean by at most the fraction `tolerance`, and null if it lies in the second half,
 * which means that the values have not settled yet.
 */
export function warmupBatches(batches: readonly number[], tolerance: number): number | null {
  let best = { count: 0, score: Number.POSITIVE_INFINITY };
  for (let count = 0; count <= 0.75 * batches.length; count++) {
    const rest = batches.slice(count);
    const score = squaresAround(rest, meanOf(rest)) / (rest.length * rest.length);
    if (score < best.score) best = { count, score };
  }
  const { count, score } = best;
  if (count === 0) return 0;
  const settled = meanOf(batches.slice(count));
  if (Math.abs(meanOf(batches) - settled) <= tolerance * Math.abs(settled)) return 0;
  const standardError = Math.sqrt((score * batches.length) / count);
  const offset = Math.abs(meanOf(batches.slice(0, count)) - settled);
  if (offset <= STANDARD_ERRORS * standardError) return 0;
  return count <= batches.length / 2 ? count : null;
}
