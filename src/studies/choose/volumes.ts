/** Sizes the volume of a candidate, within the limits of its vendor. */

import { findDisk } from '../../hardware/presets/disks.ts';
import type { Instance } from '../../hardware/presets/instances.ts';
import type { Shape, VolumeTerms } from '../../hardware/presets/volume-terms.ts';
import { GIB } from '../../hardware/sizes.ts';
import type { Machine } from '../../scenario/model.ts';
import { ROOM } from '../review/margin.ts';
import type { Choice, DiskChoice } from './choice.ts';
import { type Current, hasDisk } from './current.ts';

/** A machine, and the terms on which it gets a volume. Without terms, those of its cloud apply. */
export interface Purchase {
  /** The instance type that the machine is, or that stands for its shape. */
  readonly host: Instance | null;
  readonly shape: Shape | null;
  readonly terms: VolumeTerms | undefined;
}

const SMALLEST_VOLUME = 20 * GIB;
const STEP = 10 * GIB;
/**
 * The largest single volume of Amazon EBS (gp3, io2), of Google's Persistent Disk and Hyperdisk,
 * and of Azure's Premium SSD v2, by their documentation. Striping over several is left out.
 */
export const LARGEST_VOLUME = 65_536 * GIB;
/** Vendors' tiers and limits are powers of two, or one GiB less: here from 32 GiB to 64 TiB. */
export const TIERS = Array.from({ length: 12 }, (_, i) => (32 << i) * GIB);

/** The sizes at which a vendor's range can end, the largest first: a tier, or whole TiB. */
const LIMITS = [
  ...Array.from({ length: 64 }, (_, i) => (64 - i) * 1024 * GIB),
  ...TIERS.filter((bytes) => bytes < 1024 * GIB).reverse(),
];

/** The space that the data and a full pg_wal, or the WAL volume of `machine`, need today. */
export function neededBytes({ dataBytes, walBytes }: Current, machine?: Machine): number {
  return dataBytes + (machine?.walVolumeBytes ?? walBytes);
}

/** Returns the days until a choice's disk is full; null if the data or the disk does not fill. */
export function daysUntilFull(current: Current, choice: Choice, machine: Machine): number | null {
  if (!hasDisk(choice.storage) || current.bytesPerDay === 0) return null;
  return Math.floor((machine.disk.sizeBytes - neededBytes(current, machine)) / current.bytesPerDay);
}

export function plain(kind: string): DiskChoice {
  return { kind, iops: null, bytesPerSecond: null, bytes: null };
}

export function isLocal(kind: string): boolean {
  return findDisk(kind)!.attached === 'local';
}

export function isSold(disk: DiskChoice, purchase: Purchase): boolean {
  const { terms } = purchase;
  return (!terms || terms.kinds.includes(disk.kind)) && brokenLimits(disk, purchase).length === 0;
}

/** Returns the vendor's limits on size and speed that a disk breaks. */
export function brokenLimits(disk: DiskChoice, { terms, shape }: Purchase): readonly string[] {
  const { kind, bytes, iops, bytesPerSecond } = disk;
  if (bytes === null) return [];
  const wanted = { sizeBytes: bytes, iops, throughputBytesPerSecond: bytesPerSecond };
  const broken = terms && shape && terms.objections(kind, wanted, shape);
  return broken ?? findDisk(kind)!.refusals(wanted);
}

/**
 * A volume without a size gets half as much again as is needed today plus the growth, or the size
 * that the scenario states if that is larger. If that size is not sold, it gets the next larger
 * one, or else the largest. An open entry keeps exactly the size that it states. Local drives come
 * in the instance's size.
 */
export function withSize(
  current: Current,
  disk: DiskChoice,
  purchase: Purchase,
  growthDays: number,
): DiskChoice {
  const { host, terms } = purchase;
  if (disk.bytes !== null) return disk;
  if (isLocal(disk.kind))
    return { ...disk, bytes: host?.local ? Math.floor(host.local.bytes / GIB) * GIB : null };
  if (current.openEntry?.diskBytes) return { ...disk, bytes: current.openEntry.diskBytes };
  const roomy = ROOM * neededBytes(current) + growthDays * current.bytesPerDay;
  const isProvisioned = disk.iops !== null || disk.bytesPerSecond !== null;
  // gp3 allows 500 IOPS per GB, and io1 50.
  const forIops = ((disk.iops ?? 0) / (disk.kind === 'io1' ? 50 : 500)) * GIB;
  const wanted = Math.max(
    Math.min(LARGEST_VOLUME, Math.ceil(Math.max(roomy, forIops) / STEP) * STEP),
    terms?.smallestBytes(disk.kind, isProvisioned) ?? SMALLEST_VOLUME,
    statedBytes(current),
  );
  const larger = TIERS.filter((bytes) => bytes > wanted);
  const smaller = LIMITS.filter((bytes) => bytes <= wanted);
  const sizes = [wanted, ...[...larger, ...smaller].flatMap((bytes) => [bytes, bytes - GIB])];
  const sold = sizes.find((bytes) => isSold({ ...plain(disk.kind), bytes }, purchase));
  return { ...disk, bytes: sold ?? wanted };
}

function statedBytes({ run, machine }: Current): number {
  const hardware = run.values['hardware'] as Record<string, { disk?: { size?: unknown } }>;
  const isStated = hardware?.[machine.name]?.disk?.size !== undefined;
  return isStated && !isLocal(machine.disk.kind) ? machine.volume.sizeBytes : 0;
}
