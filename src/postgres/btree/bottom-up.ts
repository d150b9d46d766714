/**
 * Bottom-up index deletion (version 14 and later). When a full leaf receives a new version of a row
 * whose key is unchanged, it checks the heap for entries that can be removed
 * (nbtdedup.c:_bt_bottomupdel_pass, heapam.c:heap_index_delete_tuples). To keep this cheap, only a
 * few heap pages are read: those with the most rows of the leaf, in block order, until a sixteenth
 * of a page is free or a heap page yields nothing. An index correlated with the table therefore
 * keeps its size, because a leaf's rows are on a few pages. An uncorrelated index grows until its
 * leaves have space for a second version of each row.
 *
 * Dead entries are assigned to rows by hashing the xid that ended them. Left out: the priority
 * given to keys with duplicates, and rows moving to other pages.
 */

import { PAGE_BYTES } from '../../hardware/sizes.ts';
import type { DeadVersions } from '../heap/dead-versions.ts';

/** heapam.c: BOTTOMUP_MAX_NBLOCKS and BOTTOMUP_TOLERANCE_NBLOCKS. */
const MAX_HEAP_PAGES = 6;
const TOLERANCE = 3;

/** The size of an index's heap, and whether the index order matches the heap order. */
export interface HeapOrder {
  readonly pages: number;
  readonly rowsPerPage: number;
  readonly isFollowed: boolean;
}

/** A full leaf: `live` entries starting at position `lower`, plus `dead` entries. */
export class FullLeaf {
  private readonly first: number;
  private readonly live: number;
  private readonly dead: number;
  private readonly heap: HeapOrder;

  constructor(lower: number, live: number, dead: number, heap: HeapOrder) {
    this.first = Math.max(0, Math.floor(lower));
    this.live = live;
    this.dead = dead;
    this.heap = heap;
  }

  /** The heap page that holds the `version`-th tuple version ended by `xid`. */
  pageOf(xid: number, version: number): number {
    return this.pageOfRow(mix(xid, version) % Math.max(1, this.live));
  }

  /** The heap pages that the pass reads. Only entries that point to these can be removed. */
  visited(dead: DeadVersions, head: number, horizon: number, entryBytes: number): number[] {
    const order = this.count(dead, head, horizon).mostPromising();
    let near = contiguous(order);
    let wanted = PAGE_BYTES / 16;
    let freed = 0;
    let visits = 0;
    for (const { removable } of order) {
      if (near-- <= 0) wanted /= 2;
      visits++;
      freed += removable * entryBytes;
      if (removable === 0 || freed >= wanted) break;
    }
    return order.slice(0, visits).map(({ block }) => block);
  }

  private count(dead: DeadVersions, head: number, horizon: number): HeapPages {
    const pages = new HeapPages(this.live + this.dead);
    for (let row = 0; row < this.live; row++) pages.add(this.pageOfRow(row), 0);
    dead.visit(head, (xid, i) => pages.add(this.pageOf(xid, i), xid < horizon ? 1 : 0));
    return pages;
  }

  private pageOfRow(row: number): number {
    const { isFollowed, pages, rowsPerPage } = this.heap;
    const position = this.first + row;
    return isFollowed ? Math.floor(position / rowsPerPage) : mix(position, 0) % pages;
  }
}

interface HeapPage {
  readonly block: number;
  /** The entry count in power-of-two buckets; a lower rank means more entries. */
  readonly rank: number;
  readonly removable: number;
}

/** Fields per heap page: block, entries that point to it, and how many of those are removable. */
const STRIDE = 3;

/** Counts a leaf's entries per heap page, in an open-addressing table keyed by block. */
class HeapPages {
  private readonly mask: number;
  private readonly counts: Int32Array;

  constructor(most: number) {
    const slots = 1 << (32 - Math.clz32(most + (most >> 1)));
    this.mask = slots - 1;
    this.counts = new Int32Array(STRIDE * slots);
  }

  add(block: number, removable: number): void {
    const { counts, mask } = this;
    let slot = (Math.imul(block, 0x9e3779b1) >>> 9) & mask;
    while (counts[STRIDE * slot + 1] !== 0 && counts[STRIDE * slot] !== block) {
      slot = (slot + 1) & mask;
    }
    const at = STRIDE * slot;
    counts[at] = block;
    counts[at + 1] = counts[at + 1]! + 1;
    counts[at + 2] = counts[at + 2]! + removable;
  }

  /** The most promising heap pages, best first (bottomup_sort_and_shrink). */
  mostPromising(): readonly HeapPage[] {
    const { counts } = this;
    const best: HeapPage[] = [];
    for (let at = 0; at < counts.length; at += STRIDE) {
      if (counts[at + 1] === 0) continue;
      const rank = Math.clz32(counts[at + 1]! - 1);
      const block = counts[at]!;
      let place = best.length;
      while (place > 0 && isBefore(rank, block, best[place - 1]!)) place--;
      if (place === MAX_HEAP_PAGES) continue;
      best.splice(place, 0, { block, rank, removable: counts[at + 2]! });
      if (best.length > MAX_HEAP_PAGES) best.pop();
    }
    return best;
  }
}

function isBefore(rank: number, block: number, other: HeapPage): boolean {
  return rank === other.rank ? block < other.block : rank < other.rank;
}

/** Counts the leading pages that are physically close together (bottomup_nblocksfavorable). */
function contiguous(order: readonly HeapPage[]): number {
  let last = order[0]?.block ?? 0;
  const end = order.findIndex(({ block }) => {
    const isFar = Math.abs(block - last) > TOLERANCE;
    last = block;
    return isFar;
  });
  return end < 0 ? order.length : end;
}

/** Hashes two integers to 32 bits. */
function mix(a: number, b: number): number {
  let x = Math.imul(a ^ 0x9e3779b9, 0x85ebca6b) ^ Math.imul(b + 1, 0xc2b2ae35);
  x = Math.imul(x ^ (x >>> 15), 0x2c1b3c6d);
  x = Math.imul(x ^ (x >>> 12), 0x297a2d39);
  return (x ^ (x >>> 15)) >>> 0;
}
