/** Error statistics of the cloud points, from the recorded simulation of each. */
import type { Regime } from '../../../src/measure/regimes.ts';
import type { LimitKind } from '../../../src/measure/utilization/limit.ts';
import { median } from '../statistics.ts';
import { CLOUD_POINTS, type CloudPoint } from './points.ts';

/** The simulation of one point. */
export interface PointRecord {
  readonly tps: number;
  readonly p99Ms: number | null;
  readonly regime: Regime;
  readonly limit: LimitKind | null;
}

/** The records by point name. */
export type Simulated = Readonly<Record<string, PointRecord>>;

export interface Scored extends CloudPoint {
  readonly simulated: number;
  readonly regime: Regime;
  readonly limit: LimitKind | null;
  /** The simulated figure divided by the published one. */
  readonly ratio: number;
  /** The same for p99 latency; null if either is missing. */
  readonly p99Ratio: number | null;
}

/** Published results that differ by at most this factor are not ranked. */
const TIE = 1.15;

/** Scores the points that have a record, and skips the others. */
export function scored(simulated: Simulated, points = CLOUD_POINTS): Scored[] {
  return points.flatMap((point) => {
    const record = simulated[point.name];
    if (record === undefined) return [];
    const { tps, p99Ms, regime, limit } = record;
    const p99Ratio = p99Ms && point.p99Ms ? p99Ms / point.p99Ms : null;
    return { ...point, simulated: tps, regime, limit, ratio: tps / point.tps, p99Ratio };
  });
}

/** Returns the points that have a p99 latency, with its ratio as their `ratio`. */
export function byTail(points: readonly Scored[]): Scored[] {
  return points.flatMap((point) => (point.p99Ratio ? { ...point, ratio: point.p99Ratio } : []));
}

export function heldOut(points: readonly Scored[]): Scored[] {
  return points.filter(({ half }) => half === 'held-out');
}

export function medianError(points: readonly Scored[]): number {
  return median(points.map(({ ratio }) => Math.abs(ratio - 1)))!;
}

/** Returns the median factor by which the points are too high or too low. */
export function medianFactor(points: readonly Scored[]): number {
  return median(points.map(factorOf))!;
}

/** Returns the largest factor by which a point is too fast or too slow. */
export function worstFactor(points: readonly Scored[]): number {
  return Math.max(...points.map(factorOf));
}

function factorOf({ ratio }: Scored): number {
  return Math.max(ratio, 1 / ratio);
}

/** Returns the pairs of instances in one benchmark whose results differ clearly, faster first. */
export function rankedPairs(points: readonly Scored[]): (readonly [Scored, Scored])[] {
  return points.flatMap((faster) =>
    points
      .filter((each) => each.benchmark === faster.benchmark && nameOf(each) !== nameOf(faster))
      .filter((slower) => faster.tps > TIE * slower.tps)
      .map((slower) => [faster, slower] as const),
  );
}

/** Returns the instance type of a point, or else the size of its machine. */
export function nameOf({ machine, vcpus }: CloudPoint): string {
  return typeof machine === 'string' ? machine : `${vcpus} threads`;
}
