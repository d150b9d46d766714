/** Finds the resource of a server that the growth uses up first. */

import { WARRANTY_DAYS } from '../../../hardware/presets/own-servers.ts';
import { wantedMemoryBytes } from '../../choose/common/suitability.ts';
import { neededBytes, ROOM } from '../../choose/volumes.ts';
import { ROUNDING } from '../../review/margin.ts';
import type { Appraisal } from '../choice/appraisal.ts';
import { findFirstDay, YEAR_DAYS } from '../growth.ts';
import type { FirstLimit } from '../purchase-result.ts';
import { measureNeeds } from './needs.ts';
import type { Period } from './period.ts';

const HORIZON_DAYS = 10 * YEAR_DAYS;

interface Resource {
  readonly resource: string;
  readonly margin: number;
  /** Returns the share in use on a day, which never falls. */
  useOn(day: number): number;
}

/** Returns the first resource to lose its margin, if utilizations follow the load in proportion. */
export function findFirstLimit(
  found: Appraisal,
  { days, scaleOn }: Period,
  dwpd: number | null,
): FirstLimit {
  const { machine, need } = found;
  const { current, margin } = need;
  const needs = measureNeeds(found, days);
  const dataOn = (day: number): number =>
    scaleOn(day).data * current.dataBytes + day * current.bytesPerDay;
  const followLoad = (resource: string, atEnd: number, most: number): Resource => ({
    resource,
    margin: most + (margin.isStated ? 0 : ROUNDING),
    useOn: (day) => atEnd * scaleOn(day).load,
  });
  const memory: Resource = {
    resource: 'memory',
    margin: 1,
    useOn: (day) => wantedMemoryBytes({ ...current, dataBytes: dataOn(day) }) / machine.memoryBytes,
  };
  const ratedBytes = (dwpd ?? 0) * machine.disk.sizeBytes * WARRANTY_DAYS;
  const endurance: Resource = {
    resource: 'write endurance',
    margin: margin.disk,
    useOn(day) {
      const meanLoad = (scaleOn(0).load + scaleOn(day).load) / 2;
      return (day * meanLoad * needs.writtenBytesPerDay) / ratedBytes;
    },
  };
  const resources: Resource[] = [
    ...(dwpd === null ? [] : [endurance]),
    followLoad('CPU', needs.cpu, margin.cpu),
    followLoad('disk I/O', needs.disk, margin.disk),
    followLoad('network', needs.networkBitsPerSecond / machine.networkBitsPerSecond, margin.disk),
    {
      resource: 'disk space',
      margin: 1 / ROOM,
      useOn: (day) =>
        neededBytes({ ...current, dataBytes: dataOn(day) }, machine) / machine.disk.sizeBytes,
    },
    // Caches always fill the memory, so it counts only if it becomes too small.
    ...(memory.useOn(HORIZON_DAYS) > 1 ? [memory] : []),
  ];
  const lasts = (each: Resource): number => findDayAbove(each, each.margin) ?? HORIZON_DAYS + 1;
  const tightness = (each: Resource): number => each.useOn(0) / each.margin;
  const first = resources.sort((a, b) => lasts(a) - lasts(b) || tightness(b) - tightness(a))[0]!;
  return {
    resource: first.resource,
    utilization: first.useOn(0),
    daysOfMargin: findDayAbove(first, first.margin),
    daysUntilFull: findDayAbove(first, 1),
  };
}

function findDayAbove({ useOn }: Resource, share: number): number | null {
  return findFirstDay((day) => useOn(day) > share, HORIZON_DAYS);
}
