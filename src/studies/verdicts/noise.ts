/** Tells how far a check is from its limit, and whether another seed could change its outcome. */
import type { ComparisonResult } from '../../measure/result.ts';

/** Returns the seeds on which an answer that was found with `seed` is checked again. */
export function otherSeeds(seed: number): number[] {
  return [seed + 1, seed + 2];
}

/**
 * Returns the distance between the sides of a check as a share of the larger, negative if the check
 * fails. Null if a side was not measured, or both are equal, as in `errors == 0`.
 */
export function marginOf({ left, right, holds }: ComparisonResult): number | null {
  if (left === null || right === null || left === right) return null;
  const share = Math.abs(left - right) / Math.max(Math.abs(left), Math.abs(right));
  return holds ? share : -share;
}

/**
 * Whether another seed could change the outcome of a check, given its results on several seeds:
 * they disagree, or the nearest is closer to the limit than the results are to each other.
 */
export function isWithinNoise(results: readonly ComparisonResult[]): boolean {
  if (results.some(({ holds }) => holds !== results[0]!.holds)) return true;
  const gaps = results.flatMap(({ left, right }) =>
    left === null || right === null ? [] : Math.abs(right - left),
  );
  return gaps.length > 1 && Math.min(...gaps) < Math.max(...gaps) - Math.min(...gaps);
}

/** How far a check is from holding: 1 at its limit, 2 at twice or half of it, 0 if it holds. */
export function shortfallOf({ holds, left, right }: ComparisonResult): number {
  if (holds) return 0;
  if (left === null || right === null) return Number.POSITIVE_INFINITY;
  const [low, high] = [Math.min(left, right), Math.max(left, right)];
  return low > 0 ? high / low : 2 + high;
}

export function worstShortfall(checks: readonly ComparisonResult[]): number {
  return Math.max(0, ...checks.map(shortfallOf));
}

/** A result within this factor of its limit may be noise, so a further run decides. */
export const NEAR_MISS = 1.25;
