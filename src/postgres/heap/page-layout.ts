/**
 * The layout of a heap page, as arithmetic (storage/bufpage.h, access/htup_details.h).
 *
 * A page of 8192 bytes has a header of 24, an array of line pointers of 4 bytes that grows upwards,
 * and tuples that grow downwards, each aligned to 8. What lies between is the hole: free space, and
 * what a full-page image leaves out. Everything here is exact for tuples of one width.
 */
import { PAGE_BYTES } from '../../hardware/sizes.ts';

export const PAGE_HEADER_BYTES = 24;
export const LINE_POINTER_BYTES = 4;
/** The fixed part of a tuple's header; with a null bitmap or not it is padded to 24 at least. */
export const TUPLE_HEADER_BYTES = 23;
/** bufpage.h:MaxHeapTuplesPerPage. */
export const MAX_LINE_POINTERS = 291;
/** htup_details.h:MaxHeapTupleSize: the largest tuple that fits on an empty page. */
const MAX_TUPLE_BYTES = 8160;

/** Rounds up to a multiple of 8 bytes (c.h:MAXALIGN). */
export function align(bytes: number): number {
  return (bytes + 7) & ~7;
}

/** Bytes that inserts leave free on a page for updates. `fillfactor` is a percentage. */
export function reservedBytes(fillfactor: number): number {
  return Math.floor((PAGE_BYTES * (100 - fillfactor)) / 100);
}

/** The bytes in use on a page, including the header: 8192 less the hole. */
export function usedBytes(pointers: number, tuples: number, tupleBytes: number): number {
  return PAGE_HEADER_BYTES + pointers * LINE_POINTER_BYTES + tuples * align(tupleBytes);
}

/**
 * Free bytes for a new tuple (bufpage.c:PageGetHeapFreeSpace): the hole less one line pointer,
 * which is set aside even if an unused one exists. Returns 0 if no line pointer is available.
 */
export function freeBytes(
  pointers: number,
  unusedPointers: number,
  tuples: number,
  tupleBytes: number,
): number {
  if (pointers >= MAX_LINE_POINTERS && unusedPointers === 0) return 0;
  const hole = PAGE_BYTES - usedBytes(pointers, tuples, tupleBytes);
  return Math.max(0, hole - LINE_POINTER_BYTES);
}

/**
 * How many rows COPY puts on a page (heapam.c:heap_multi_insert): one always, and more as long as
 * the reserve of the fillfactor stays free.
 */
export function loadedRowsPerPage(tupleBytes: number, fillfactor: number): number {
  const need = align(tupleBytes) + reservedBytes(fillfactor);
  let rows = 1;
  while (freeBytes(rows, 0, rows, tupleBytes) >= need) rows++;
  return rows;
}

/**
 * The free space that an insert requires (hio.c:RelationGetBufferForTuple): the tuple plus the
 * fillfactor's reserve. If both do not fit on a page, a nearly empty page is enough.
 */
export function wantedFreeBytes(tupleBytes: number, fillfactor: number): number {
  const nearlyEmpty = MAX_TUPLE_BYTES - Math.floor(MAX_LINE_POINTERS / 8) * LINE_POINTER_BYTES;
  const length = align(tupleBytes);
  const wanted = length + reservedBytes(fillfactor);
  return wanted > nearlyEmpty ? Math.max(length, nearlyEmpty) : wanted;
}
