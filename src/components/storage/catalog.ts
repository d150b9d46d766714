/** The list of storage kinds other than the local disk. */
import { z } from 'zod';
import { section } from '../../scenario/schema/values.ts';
import { alloydbStorage } from './alloydb.ts';
import { auroraStorage } from './aurora.ts';
import type { StorageKind, Volume } from './kind.ts';
import { neonStorage } from './neon.ts';

/** In the order of the reference. */
const CATALOG = [auroraStorage, neonStorage, alloydbStorage] as const;

export const STORAGE_KINDS: readonly StorageKind[] = CATALOG;

const local = section('storage', {
  kind: z.literal('local').describe("`local` is the host's disk, which may be a cloud volume"),
});

/** The schema of `servers.X.storage`. */
export const STORAGE_SCHEMA = z.union([local, ...CATALOG.map(({ schema }) => schema)]);

/** Returns a kind's definition; undefined for `local`. */
export function storageKind(kind: string): StorageKind | undefined {
  return STORAGE_KINDS.find((each) => each.kind === kind);
}

export function kindOf(volume: Volume): StorageKind {
  return storageKind(volume.kind)!;
}
