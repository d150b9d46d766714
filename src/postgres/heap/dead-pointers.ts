/**
 * The memory that vacuum needs to hold dead TIDs until it has scanned the indexes. Up to version 16
 * this is a sorted array (vacuumlazy.c:lazy_space_alloc). Since 17 it is a radix tree with one
 * entry per page (access/common/tidstore.c), so a page with many dead TIDs needs little more than a
 * page with few, and one index pass covers far more.
 *
 * Left out: block allocation overhead, at most a sixteenth of a large limit.
 */

const POINTER_BYTES = 6;
/** htup_details.h: MaxHeapTuplesPerPage; memutils.h: MaxAllocSize. */
const MAX_TUPLES_PER_PAGE = 291;
const MAX_ARRAY_BYTES = 1 << 30;
/** A radix tree node has 256 children and 40 bytes of overhead. */
const CHILD_BYTES = (256 * 8 + 40) / 256;
/** Up to this many offsets are embedded in the node's slot; more need a bitmap. */
const EMBEDDED = 3;
const WORD_BYTES = 8;

/** The bytes for one page's `dead` TIDs. `last` is the number of the page's last line pointer. */
export function rememberedBytes(dead: number, last: number, version: number): number {
  if (version < 17) return dead * POINTER_BYTES;
  if (dead <= EMBEDDED) return CHILD_BYTES;
  return CHILD_BYTES + WORD_BYTES * (2 + Math.floor(last / 64));
}

/** Whether TID memory is full. The array must have space for a whole page before it is read. */
export function isFull(bytes: number, limitBytes: number, version: number): boolean {
  if (version >= 17) return bytes > limitBytes;
  return bytes + MAX_TUPLES_PER_PAGE * POINTER_BYTES > Math.min(limitBytes, MAX_ARRAY_BYTES);
}
