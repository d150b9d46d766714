/** Error statistics of the cloud points, from the recorded simulation of each. */
import type { Device, Loop } from '../../../src/measure/uncertainty/carry.ts';
import type { TimeShares } from '../../../src/measure/uncertainty/time-shares.ts';
import type { LimitKind } from '../../../src/measure/utilization/limit.ts';
import { median } from '../statistics.ts';
import { CLOUD_POINTS, type CloudPoint } from './points.ts';

/** A percentile of latency in milliseconds, with the division of its time. */
export interface TailRecord {
  readonly ms: number;
  readonly shares: TimeShares;
}

/** The simulation of one point. */
export interface PointRecord {
  readonly tps: number;
  readonly limit: LimitKind | null;
  readonly loop: Loop;
  /** The devices that are busy enough to matter, the busiest first. */
  readonly devices: readonly Device[];
  /** p99 if the source gives it, else p95; absent if it gives neither. */
  readonly tail?: TailRecord;
}

/** The records by point name. */
export type Simulated = Readonly<Record<string, PointRecord>>;

export interface Scored extends CloudPoint, Omit<PointRecord, 'tps'> {
  readonly simulated: number;
  /** The simulated throughput divided by the published one. */
  readonly ratio: number;
  /** The same for the tail latency; null if the source gives none. */
  readonly tailRatio: number | null;
}

/** Published results that differ by at most this factor are not ranked. */
const TIE = 1.15;

/** Scores the points that have a record, and skips the others. */
export function scored(simulated: Simulated, points = CLOUD_POINTS): Scored[] {
  return points.flatMap((point) => {
    const record = simulated[point.name];
    if (record === undefined) return [];
    const { tps, tail } = record;
    const published = point.p99Ms ?? point.p95Ms;
    const tailRatio = tail && published ? tail.ms / published : null;
    return { ...record, ...point, simulated: tps, ratio: tps / point.tps, tailRatio };
  });
}

/** Returns the points that have a tail latency, with its ratio as their `ratio`. */
export function byTail(points: readonly Scored[]): Scored[] {
  return points.flatMap((point) => (point.tailRatio ? { ...point, ratio: point.tailRatio } : []));
}

export function heldOut(points: readonly Scored[]): Scored[] {
  return points.filter(({ half }) => half === 'held-out');
}

export function medianError(points: readonly Scored[]): number {
  return median(points.map(({ ratio }) => Math.abs(ratio - 1)))!;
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
