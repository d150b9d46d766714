/** The form of a real latency at a fixed rate, and its comparison with the stated range. */
import type { RunResult } from '../../../src/index.ts';

export interface RatePoint {
  /** The point's key in `simulated.json`. */
  readonly name: string;
  /** The publisher or the application. */
  readonly source: string;
  /** The percentile that the source gives, as a metric. */
  readonly metric: string;
  readonly realMs: number;
  /** Whether pgbench skipped late transactions, so that the true percentile may be higher. */
  readonly isLowerBound: boolean;
  /** Simulates the point, with changes as `--set` takes them. */
  simulate(set: readonly string[]): Promise<RunResult>;
}

/** The simulated percentile with its stated range, and the simulated CPU utilization. */
export interface Stated {
  readonly ms: number;
  readonly lowMs: number;
  /** Null if the range has no upper limit. */
  readonly highMs: number | null;
  readonly cpu: number;
}

export const PLACES = ['inside', 'no upper limit', 'above', 'below', 'unknown'] as const;

export type Place = (typeof PLACES)[number];

/** Returns where the real latency lies. A lower bound cannot show that an upper limit holds. */
export function placeOf(
  { realMs, isLowerBound }: Pick<RatePoint, 'realMs' | 'isLowerBound'>,
  { lowMs, highMs }: Stated,
): Place {
  if (realMs < lowMs) return isLowerBound ? 'unknown' : 'below';
  if (highMs === null) return 'no upper limit';
  if (realMs > highMs) return 'above';
  return isLowerBound ? 'unknown' : 'inside';
}
