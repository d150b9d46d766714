/** The statistics that the harness needs. */

export function mean(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0) / values.length;
}

/** Returns null for an empty list. */
export function median(values: readonly number[]): number | null {
  if (values.length === 0) return null;
  const sorted = [...values].sort((a, b) => a - b);
  const middle = sorted.length >> 1;
  return sorted.length % 2 === 1 ? sorted[middle]! : (sorted[middle - 1]! + sorted[middle]!) / 2;
}

/** The range of the repeats as a share of their mean; null for fewer than two. */
export function spread(values: readonly number[]): number | null {
  if (values.length < 2) return null;
  const centre = mean(values);
  return centre === 0 ? null : (Math.max(...values) - Math.min(...values)) / Math.abs(centre);
}

/** Slope of the line through the origin that fits (x, y) by least squares: sum xy / sum xx. */
export function slopeThroughOrigin(points: readonly (readonly [number, number])[]): number {
  const products = points.reduce((sum, [x, y]) => sum + x * y, 0);
  return products / points.reduce((sum, [x]) => sum + x * x, 0);
}

/** The mean of counts of rare events, with 95% confidence (Garwood's exact interval). */
export function poissonInterval(counts: readonly number[]): [number, number] {
  const total = counts.reduce((sum, count) => sum + count, 0);
  const low = total === 0 ? 0 : meanWhere((mu) => 1 - atMost(total - 1, mu) < 0.025);
  return [low / counts.length, meanWhere((mu) => atMost(total, mu) > 0.025) / counts.length];
}

/** The lower end of the 95% interval of a share observed in `of` trials. */
export function leastShare(expected: number, of: number): number {
  return expected - 1.96 * Math.sqrt((expected * (1 - expected)) / of);
}

/** The Poisson probability of at most `events` events, given the mean `mu`. */
function atMost(events: number, mu: number): number {
  let term = Math.exp(-mu);
  let sum = term;
  for (let k = 1; k <= events; k++) sum += term *= mu / k;
  return sum;
}

/** The largest mean for which `holds` is true, up to 600, beyond which exp(-mu) is too small. */
function meanWhere(holds: (mu: number) => boolean): number {
  let [low, high] = [0, 600];
  for (let step = 0; step < 60; step++) {
    const middle = (low + high) / 2;
    if (holds(middle)) low = middle;
    else high = middle;
  }
  return low;
}
