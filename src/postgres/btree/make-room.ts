/**
 * The steps an insert takes on a full leaf to avoid a split
 * (nbtinsert.c:_bt_delete_or_dedup_one_page). It removes entries that scans have marked dead. Since
 * version 14, for a new version of a row whose key is unchanged, it then checks old versions in the
 * heap and removes the entries of those that no snapshot can see (bottom-up deletion,
 * nbtdedup.c:_bt_bottomupdel_pass). Finally it deduplicates.
 *
 * Counts are exact, but entries are not tied to rows. Left out: since version 14, deleting marked
 * entries also removes other dead entries that point to the same heap pages.
 */

import { type DeadVersions, LEAF_ENTRY } from '../heap/dead-versions.ts';
import { FullLeaf, type HeapOrder } from './bottom-up.ts';
import type { BTreeLevel } from './btree-level.ts';
import { deduplicated } from './deduplication.ts';

/** Removes at most `limit` dead entries, duplicates before distinct keys. Returns the number. */
export function removeEntries(
  leaves: BTreeLevel,
  dead: DeadVersions,
  leaf: number,
  horizon: number,
  limit: number,
): number {
  const most = Math.min(limit, leaves.items[leaf]!);
  leaves.deadHead[leaf] = dead.removeBelow(leaves.deadHead[leaf]!, horizon, most);
  return takeOff(leaves, leaf, dead.removed[LEAF_ENTRY]!);
}

/**
 * Bottom-up deletion: removes a leaf's entries that point to dead versions on a few heap pages.
 * Returns the number removed.
 */
export function removeBottomUp(
  leaves: BTreeLevel,
  dead: DeadVersions,
  leaf: number,
  horizon: number,
  heap: HeapOrder,
  entryBytes: number,
): number {
  const head = leaves.deadHead[leaf]!;
  if (dead.countBelow(head, horizon) === 0) return 0;
  const versions = dead.countBelow(head, Number.POSITIVE_INFINITY);
  const full = new FullLeaf(leaves.lower[leaf]!, leaves.items[leaf]! - versions, versions, heap);
  const pages = full.visited(dead, head, horizon, entryBytes);
  leaves.deadHead[leaf] = dead.removeChosen(head, horizon, (xid, version) =>
    pages.includes(full.pageOf(xid, version)),
  );
  return takeOff(leaves, leaf, dead.removed[LEAF_ENTRY]!);
}

function takeOff(leaves: BTreeLevel, leaf: number, removed: number): number {
  if (removed === 0) return 0;
  const items = leaves.items[leaf]!;
  const used = leaves.usedBytes[leaf]!;
  leaves.known[leaf] = Math.max(0, leaves.known[leaf]! - removed);
  leaves.usedBytes[leaf] = items === removed ? 0 : used - Math.round((used * removed) / items);
  leaves.items[leaf] = items - removed;
  leaves.keys[leaf] = Math.min(leaves.keys[leaf]!, items - removed);
  return removed;
}

/** Merges a leaf's duplicates if that frees anything; returns the posting lists made, or 0. */
export function deduplicate(leaves: BTreeLevel, leaf: number, keyBytes: number): number {
  const merged = deduplicated(leaves.keys[leaf]!, leaves.items[leaf]!, keyBytes);
  if (merged.bytes >= leaves.usedBytes[leaf]!) return 0;
  leaves.usedBytes[leaf] = merged.bytes;
  return Math.max(1, merged.postingLists);
}
