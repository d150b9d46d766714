/**
 * Chooses the page for a new tuple (hio.c:RelationGetBufferForTuple): the page this backend last
 * inserted into, else one from the free space map, else the last page, else a new one. If a page
 * turns out to be too full, its map entry is corrected and the map is searched again.
 *
 * Left out: extending the file by several pages at once when backends queue for it
 * (RelationAddExtraBlocks before version 16, always in bulk since).
 */

import type { FreeSpaceMap } from './free-space-map.ts';

/** A backend's cached target block for a table; -1 before its first insert and after truncation. */
export interface InsertTarget {
  block: number;
}

export interface HeapSpace {
  readonly pages: number;
  freeBytesOf(block: number): number;
}

export interface FoundPage {
  readonly block: number;
  /** The file grows by this page. */
  readonly extends: boolean;
  /** Pages that were read and found too full, in this order. */
  readonly tried: readonly number[];
}

export function findPage(
  heap: HeapSpace,
  map: FreeSpaceMap,
  target: InsertTarget,
  wantedBytes: number,
): FoundPage {
  const tried: number[] = [];
  let block = target.block < heap.pages ? target.block : -1;
  if (block < 0) block = map.find(wantedBytes);
  if (block < 0) block = heap.pages - 1;
  while (block >= 0) {
    const free = heap.freeBytesOf(block);
    if (free >= wantedBytes) {
      target.block = block;
      return { block, extends: false, tried };
    }
    tried.push(block);
    block = map.recordAndFind(block, free, wantedBytes);
  }
  target.block = heap.pages;
  return { block: heap.pages, extends: true, tried };
}
