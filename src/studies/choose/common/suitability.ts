/** Rules out the machines that do not suit the data or production use, whatever the load. */

import type { Instance } from '../../../hardware/presets/instances.ts';
import { GIB } from '../../../hardware/sizes.ts';
import type { Machine } from '../../../scenario/model.ts';
import { ROOM } from '../../review/margin.ts';
import type { Current } from '../current.ts';
import { isLocal, neededBytes } from '../volumes.ts';

/**
 * Memory is advised for this share of the working set, up to `mostBytes`, for the scans and the
 * vacuum of a real application. It rules out no type, because a run measures the missed pages.
 */
const WORKING_SET_MEMORY = { share: 0.5, mostBytes: 128 * GIB };
/** The data that a byte of memory can serve. The inner pages of indexes need about that share. */
const DATA_PER_MEMORY = 256;

/**
 * Returns the memory that holds all inner pages of indexes. A short run does not show that need,
 * because it has no vacuum and reads only the working set.
 */
export function leastMemoryBytes({ dataBytes }: Current): number {
  return dataBytes / DATA_PER_MEMORY;
}

/** The share of a server's memory that caches distinct pages. */
export const CACHED_SHARE = 0.7;

/** Returns as much of today's memory as the data can use; 0 if a purchase need not keep it. */
export function keptMemoryBytes({ measured, dataBytes }: Current): number {
  return Math.min(measured?.memoryBytes ?? 0, dataBytes / CACHED_SHARE);
}

/** Returns the memory that a rule of thumb advises for the typical application's working set. */
export function advisedCacheBytes({ workingSet, dataBytes }: Current): number {
  const { share = 0, enoughBytes = 0 } = workingSet ?? {};
  return Math.min(
    WORKING_SET_MEMORY.share * share * dataBytes,
    WORKING_SET_MEMORY.mostBytes,
    enoughBytes,
  );
}

/** Whether the user runs this type already, which is better evidence than any rule here. */
function isTodays({ measured }: Current, instance: Instance | null): boolean {
  return (
    instance !== null &&
    instance.name === measured?.instance?.name &&
    instance.memoryBytes >= measured.memoryBytes
  );
}

/** Returns what speaks against a type for the typical application, whatever the load; or null. */
function objectionToType(current: Current, instance: Instance | null): string | null {
  if (!current.workingSet || !instance || isTodays(current, instance)) return null;
  const { cpuCredits, defaultDisk, local } = instance;
  const { hosting } = current;
  if (cpuCredits && hosting?.isBurstableForTests) return hosting.burstableCaution ?? null;
  const isTight = local && local.bytes < ROOM * neededBytes(current) && isLocal(defaultDisk);
  return isTight ? 'its drives leave too little free space' : null;
}

/** Returns why `suitableTypes` passes over a machine; null if it does not. */
export function unsuitability(current: Current, { memoryBytes, instance }: Machine): string | null {
  if (isTodays(current, instance)) return null;
  if (memoryBytes < leastMemoryBytes(current))
    return 'its memory is too small for the indexes of this data';
  if (memoryBytes < keptMemoryBytes(current))
    return 'it has less memory than today’s server, and the working set is unknown';
  return objectionToType(current, instance);
}

/** Returns the memory that a server needs for reasons that no run shows. */
export function wantedMemoryBytes(current: Current): number {
  return Math.max(leastMemoryBytes(current), keptMemoryBytes(current));
}

/** Returns the types that suit the data and production use, or else those that come nearest. */
export function suitableTypes(
  current: Current,
  instances: readonly (Instance | null)[],
): (Instance | null)[] {
  const memoryOf = (instance: Instance | null) => instance?.memoryBytes ?? Infinity;
  const least = Math.min(wantedMemoryBytes(current), Math.max(...instances.map(memoryOf)));
  const large = instances.filter((each) => memoryOf(each) >= least || isTodays(current, each));
  const unopposed = large.filter((each) => objectionToType(current, each) === null);
  return unopposed.length > 0 ? unopposed : large;
}
