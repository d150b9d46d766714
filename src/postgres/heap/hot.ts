/**
 * Heap-only tuples (HOT). An update that changes no indexed column and fits on the page of the old
 * version needs no index entries; readers follow the version chain within the page
 * (heapam.c:heap_update, access/heap/README.HOT).
 */

export type Placement =
  /** Same page, no index entries. */
  | 'hot'
  /** Same page, but every index gets an entry. */
  | 'same page'
  /** Another page, and every index gets an entry. */
  | 'other page';

/**
 * Decides where an update's new version goes; `tupleBytes` is aligned. The fillfactor's reserve on
 * the old page counts as free space, since it exists for updates. Since version 16, columns used
 * only by summarising indexes (BRIN) do not count as indexed.
 */
export function placementOf(
  tupleBytes: number,
  freeBytes: number,
  changesIndexedColumn: boolean,
): Placement {
  if (tupleBytes > freeBytes) return 'other page';
  return changesIndexedColumn ? 'same page' : 'hot';
}
