/**
 * Locates the index entry for a version that a transaction deleted or updated. It is normally on
 * its key's leaf, but a later split may have moved it: splits divide dead entries by count, not by
 * key.
 */

import { type DeadVersions, LEAF_ENTRY } from '../heap/dead-versions.ts';
import type { BTreeLevel } from './btree-level.ts';

/** Returns a leaf (an entry of `leaves`) with a dead entry for `xid`. Throws if there is none. */
export function leafOfEnded(
  leaves: BTreeLevel,
  dead: DeadVersions,
  position: number,
  xid: number,
): number {
  const own = leaves.touch(position);
  if (dead.has(leaves.deadHead[own]!, xid, LEAF_ENTRY)) return own;
  for (const leaf of leaves.entries()) {
    if (dead.has(leaves.deadHead[leaf]!, xid, LEAF_ENTRY)) return leaf;
  }
  throw new Error(`no entry that transaction ${xid} ended`);
}
