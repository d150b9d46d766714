/**
 * Eager scanning (version 18 and later, vacuumlazy.c:heap_vacuum_eager_scan_setup). A normal vacuum
 * also reads pages that are all-visible but not all-frozen and freezes up to a fifth of them,
 * leaving less for the next aggressive vacuum. This applies to large tables with an xid older than
 * the freeze limit. After too many pages fail to freeze, it pauses until the next region.
 *
 * Left out: the random size of the first region.
 */

import type { Heap } from './heap.ts';
import { ALL_FROZEN, ALL_VISIBLE } from './page-population.ts';

/** vacuumlazy.c: EAGER_SCAN_REGION_SIZE, MAX_EAGER_FREEZE_SUCCESS_RATE. */
const REGION_PAGES = 4096;
const MAX_SUCCESS_RATE = 0.2;

/** The eager scan state for one vacuum of a table; null if the table is not scanned eagerly. */
export function eagerScan({ pages, visibility }: Heap, failureRate: number): EagerScan | null {
  if (failureRate === 0 || pages < 2 * REGION_PAGES) return null;
  const visible = visibility.pagesWith(ALL_VISIBLE, pages);
  return new EagerScan(visible - visibility.pagesWith(ALL_FROZEN, pages), failureRate);
}

export class EagerScan {
  private left: number;
  private failuresLeft = 0;
  private nextRegion = 0;
  private readonly failureRate: number;

  /** `unfrozen`: all-visible pages that are not all-frozen. */
  constructor(unfrozen: number, failureRate: number) {
    this.left = Math.floor(MAX_SUCCESS_RATE * unfrozen);
    this.failureRate = failureRate;
  }

  /** How many pages from this one on may be read; 0 if none. */
  pagesFrom(block: number): number {
    if (this.left === 0) return 0;
    if (block >= this.nextRegion) {
      this.failuresLeft = Math.floor(this.failureRate * REGION_PAGES);
      this.nextRegion = (Math.floor(block / REGION_PAGES) + 1) * REGION_PAGES;
    }
    return this.failuresLeft === 0 ? 0 : Math.min(this.left, this.nextRegion - block);
  }

  /** Records that `pages` pages were scanned eagerly, and whether they could be frozen. */
  note(pages: number, isFrozen: boolean): void {
    if (isFrozen) this.left = Math.max(0, this.left - pages);
    else this.failuresLeft = Math.max(0, this.failuresLeft - pages);
  }
}
