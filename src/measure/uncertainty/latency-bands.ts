/** Sums of the parts of transactions' times, by latency. */
import type { Nanoseconds } from '../../kernel/time.ts';
import { JITTER } from './known-delays.ts';
import { ALL_PARTS } from './time-shares.ts';

/** The positions of a band's sums. Transit is the time spent neither in a server nor asleep. */
export const Column = {
  exact: 0,
  network: 1,
  cpu: 2,
  disk: 3,
  storage: 4,
  waiting: 5,
  transit: 6,
  count: 7,
  statements: 8,
  localStatements: 9,
  /** The round trips that the statements would take without any proxy. */
  exactTrips: 10,
  defaultTrips: 11,
  /** The round trips through the proxies, and the exact ones among them. */
  routeTrips: 12,
  exactRouteTrips: 13,
  /** The exact round trips through the proxies, without those that statements have shared. */
  travelled: 14,
  width: 15,
} as const;

/** The sums of one transaction type in one client group. */
export interface LatencyBands {
  readonly group: number;
  readonly transaction: number;
  /** By band; absent for a band without transactions. */
  readonly sums: (Float64Array | undefined)[];
  shortestTransit: Nanoseconds;
}

/** What a run's transactions may have waited for, beyond their servers. */
export interface Surroundings {
  /**
   * The least time that a transaction queues in transit, as in a pooler. It is infinite if a
   * saturated device is on the way, and null if nothing on the way has a queue.
   */
  readonly leastQueueing: Nanoseconds | null;
  /** Whether a saturated device on the way explains the waits, which then count as CPU time. */
  readonly isTransitSaturated: boolean;
  /** The shortest round trip between two hosts. */
  readonly shortest: Nanoseconds;
}

/** The group and the transaction of the bands that hold the transactions that a timer ended. */
export const TIMED_OUT = -1;

export const BANDS_PER_DOUBLING = 4;

/** Returns the band of a latency. A band's latencies differ by at most a quarter. */
export function bandOf(latency: Nanoseconds): number {
  const microseconds = Math.min(0x7fff_ffff, latency / 1000 + BANDS_PER_DOUBLING) | 0;
  const doublings = 29 - Math.clz32(microseconds);
  return BANDS_PER_DOUBLING * doublings + ((microseconds >> doublings) & 3);
}

export function noBands(group: number, transaction: number): LatencyBands {
  return { group, transaction, sums: [], shortestTransit: Infinity };
}

/** Returns the sums of the band that `latency` lies in. */
export function sumsAt({ sums }: LatencyBands, latency: Nanoseconds): Float64Array {
  const band = bandOf(latency);
  sums[band] ??= new Float64Array(Column.width);
  return sums[band];
}

/** Adds up the bands that `counts` accepts. `working` is the sum of all parts. */
export function totalsOf(
  cells: readonly LatencyBands[],
  around: Surroundings,
  counts: (band: number) => boolean,
) {
  const parts = { exact: 0, network: 0, cpu: 0, disk: 0, storage: 0 };
  let [waiting, count] = [0, 0];
  for (const { sums: bands, shortestTransit } of cells) {
    for (const [band, sums] of bands.entries()) {
      if (!sums || !counts(band)) continue;
      for (const part of ALL_PARTS) parts[part] += sums[Column[part]]!;
      const moving = movingTime(sums, shortestTransit, around);
      const waking = wakingTime(sums, moving, around);
      const exact = exactPart(sums, moving - waking);
      const statements = sums[Column.statements]!;
      const isLocal = statements > 0 && sums[Column.localStatements] === statements;
      parts.exact += exact;
      parts.cpu += waking;
      parts[isLocal ? 'cpu' : 'network'] += moving - waking - exact;
      count += sums[Column.count]!;
      waiting += sums[Column.waiting]! + sums[Column.transit]! - moving;
    }
  }
  const working = ALL_PARTS.reduce((sum, part) => sum + parts[part], 0);
  return { parts, waiting, working, count };
}

/**
 * Returns the part of a band's transit that was not spent in a queue. That is at least its known
 * round trips: the shortest transit may be that of another route, and the least queueing that of a
 * session's first transaction.
 */
function movingTime(sums: Float64Array, shortest: Nanoseconds, around: Surroundings): number {
  const transit = sums[Column.transit]!;
  if (around.leastQueueing === null) return transit;
  const direct = sums[Column.exactTrips]! + sums[Column.defaultTrips]!;
  const unqueued = sums[Column.count]! * (shortest - around.leastQueueing);
  return Math.min(transit, Math.max(direct, sums[Column.travelled]!, unqueued));
}

/** Returns the `moving` time beyond the direct round trips, if it is too short for another hop. */
function wakingTime(sums: Float64Array, moving: number, { shortest }: Surroundings): number {
  const beyond = Math.max(0, moving - sums[Column.exactTrips]! - sums[Column.defaultTrips]!);
  const hop = JITTER * shortest;
  return beyond < sums[Column.statements]! * hop ? beyond : 0;
}

/** Returns the part of a band's `moving` time that was spent on exact round trips. */
function exactPart(sums: Float64Array, moving: number): number {
  const exact = sums[Column.exactRouteTrips]!;
  return exact > 0 ? (moving * exact) / sums[Column.routeTrips]! : 0;
}
