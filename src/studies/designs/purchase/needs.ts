/** Derives what one database server needs from the estimate of its load. */

import { WARRANTY_DAYS } from '../../../hardware/presets/own-servers.ts';
import { PAGE_BYTES } from '../../../hardware/sizes.ts';
import { neededBytes } from '../../choose/volumes.ts';
import { reestimated } from '../../estimate/estimate.ts';
import type { ServerEstimate } from '../../estimate/server.ts';
import { ROOM } from '../../review/margin.ts';
import type { Appraisal, Need } from '../choice/appraisal.ts';
import { measuredIops } from '../choice/measured-iops.ts';

export const DAY_SECONDS = 86_400;

/** The estimate of a design or a file on one type of server. Its peaks list only those servers. */
export interface Sized extends Omit<Appraisal, 'need' | 'offer'> {
  readonly need: Pick<
    Need,
    'current' | 'growthDays' | 'demands' | 'margin' | 'correction' | 'leastIops'
  >;
}

/** The figures of the busiest server at the end of the period. */
export interface Needs {
  /** The utilizations at the peak. */
  readonly cpu: number;
  readonly disk: number;
  /** The space, with the same room as a volume in a cloud. */
  readonly diskBytes: number;
  /** The rates at the peak, without a margin. */
  readonly iops: number;
  readonly networkBitsPerSecond: number;
  readonly walBytesPerSecond: number;
  /** The writes at the mean load, and those for which the drives must be rated. */
  readonly writtenBytesPerDay: number;
  readonly ratedBytesPerDay: number;
}

export function measureNeeds({ need, peaks, busiest, machine }: Sized, days: number): Needs {
  const { current, growthDays, demands, margin, correction } = need;
  const findPeak = (read: (server: ServerEstimate) => number): number =>
    Math.max(...peaks.flatMap(({ servers }) => servers.map(read)));
  const writeRates = reestimated(busiest, demands.mean)
    .servers.filter(({ member }) => busiest.servers.some((each) => each.member === member))
    .map((each) => each.diskBytesPerSecond - PAGE_BYTES * each.readsPerSecond);
  const writtenBytesPerDay = DAY_SECONDS * Math.max(0, ...writeRates);
  return {
    cpu: findPeak(({ cpu }) => cpu.utilization),
    disk: findPeak(({ disk }) => disk),
    diskBytes: ROOM * (neededBytes(current) + growthDays * current.bytesPerDay),
    iops: Math.max(correction.disk * findPeak(({ iops }) => iops), measuredIops(current, busiest)),
    networkBitsPerSecond: findPeak(({ network }) => network) * machine.networkBitsPerSecond,
    walBytesPerSecond: findPeak(({ wal }) => wal.bytes),
    writtenBytesPerDay,
    ratedBytesPerDay: (writtenBytesPerDay * Math.max(1, days / WARRANTY_DAYS)) / margin.disk,
  };
}

/** Returns the first of the ascending `sizes` that covers a need, or else the last. */
export function roundUpTo(sizes: readonly number[], needed: number): number {
  return sizes.find((size) => size >= needed) ?? sizes.at(-1)!;
}
