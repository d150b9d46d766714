/** Draws a table's keys about as unevenly as the rows that refer to it are spread. */
import { significant } from '../../kernel/format.ts';

/** Up to this many times the collisions of a uniform draw, the skew may be sampling noise. */
const NOISE = 1.5;
/** The smallest parameter that pgbench's `random_zipfian` accepts. */
const MIN_ZIPF = 1.001;

/**
 * A pgbench expression for a key from 1 to `rows`, with 1 the most frequent. Two draws are equal as
 * often as two values with the given `frequencies`, those of the most common values.
 */
export function keyDraw(rows: number, frequencies: readonly number[]): string {
  const rest = Math.max(0, 1 - frequencies.reduce((sum, each) => sum + each, 0));
  const collisions =
    frequencies.reduce((sum, each) => sum + each * each, 0) +
    (rest * rest) / Math.max(1, rows - frequencies.length);
  if (collisions * rows <= NOISE) return `random(1, ${rows})`;
  const zipfian = (s: number) => harmonic(rows, 2 * s) / harmonic(rows, s) ** 2;
  if (collisions >= 0.8 * zipfian(MIN_ZIPF)) {
    const s = Math.max(MIN_ZIPF, significant(solve(zipfian, collisions, MIN_ZIPF, 20), 3));
    return `random_zipfian(1, ${rows}, ${s})`;
  }
  const exponential = (p: number) => Math.tanh(p / (2 * rows)) / Math.tanh(p / 2);
  const p = significant(solve(exponential, collisions, 1, rows), 2);
  return `random_exponential(1, ${rows}, ${p})`;
}

/** The sum of k^-s for k from 1 to `n`; terms after the hundredth are integrated. */
function harmonic(n: number, s: number): number {
  const exact = Math.min(n, 100);
  let sum = ((exact + 0.5) ** (1 - s) - (n + 0.5) ** (1 - s)) / (s - 1);
  for (let k = 1; k <= exact; k++) sum += k ** -s;
  return sum;
}

/** Bisects for the argument at which an increasing function reaches `target`. */
function solve(increasing: (x: number) => number, target: number, low: number, high: number) {
  let [below, above] = [low, high];
  while (above > 1.0001 * below) {
    const middle = Math.sqrt(below * above);
    if (increasing(middle) < target) below = middle;
    else above = middle;
  }
  return below;
}
