/**
 * The dirty pages of the page cache, by operating system file (1 GB segments).
 *
 * The kernel's flusher wakes every 5 s. It writes all dirty pages of files that became dirty more
 * than 30 s ago and, while over a tenth of the cache is dirty, of other files, oldest first.
 * Writers are throttled above the midpoint between a tenth and a fifth of the cache
 * (fs/fs-writeback.c, mm/page-writeback.c; the defaults of vm.dirty_*).
 *
 * Left out: per-device limits, bandwidth estimates, and the flusher's time slices between files.
 */
import { lengthened, type Nanoseconds, SECOND } from '../../kernel/index.ts';
import { fileOf, type Page, SEGMENT_BLOCKS } from './page.ts';

/** vm.dirty_writeback_centisecs, vm.dirty_expire_centisecs. */
export const WRITEBACK_INTERVAL: Nanoseconds = 5 * SECOND;
export const DIRTY_EXPIRE: Nanoseconds = 30 * SECOND;
/** vm.dirty_background_ratio, vm.dirty_ratio: shares of the memory that could be dirty. */
export const DIRTY_BACKGROUND_RATIO = 0.1;
export const DIRTY_RATIO = 0.2;

/** The pages that one write-back sends to the disk. */
export interface WriteBack {
  /** In the order of writing: by file, then by block. */
  readonly pages: readonly Page[];
  /** The number of runs of adjacent blocks. Each is one disk request. */
  readonly runs: number;
}

const FIRST_SLOTS = 256;

interface DirtyFile {
  readonly since: Nanoseconds;
  /** Cache slots, possibly with duplicates. Some may have been written since. */
  readonly slots: number[];
  dirty: number;
}

export class DirtyPages {
  /** Pages that are dirty now. */
  count = 0;
  private pages = new Float64Array(FIRST_SLOTS); // by slot of the cache, plus 1; 0 if it is clean
  /** By number of the first page of the segment, in the order in which they became dirty. */
  private readonly files = new Map<Page, DirtyFile>();

  get bytes(): number {
    return this.pages.byteLength;
  }

  clear(): void {
    for (const { slots } of this.files.values()) for (const slot of slots) this.pages[slot] = 0;
    this.files.clear();
    this.count = 0;
  }

  has(slot: number): boolean {
    return slot < this.pages.length && this.pages[slot] !== 0;
  }

  add(slot: number, page: Page, now: Nanoseconds): void {
    if (this.has(slot)) return;
    if (slot >= this.pages.length) this.pages = lengthened(this.pages, 2 * slot);
    this.pages[slot] = page + 1;
    this.count++;
    const segment = segmentOf(page);
    const file = this.files.get(segment) ?? { since: now, slots: [], dirty: 0 };
    if (file.dirty === 0) this.files.set(segment, file);
    file.slots.push(slot);
    file.dirty++;
  }

  /** Marks one page clean. Returns true if it was dirty. */
  take(slot: number): boolean {
    if (!this.has(slot)) return false;
    const page = this.pages[slot]! - 1;
    const segment = segmentOf(page);
    this.pages[slot] = 0;
    this.count--;
    if (--this.files.get(segment)!.dirty === 0) this.files.delete(segment);
    return true;
  }

  /** Marks all segments of a relation file clean and returns their dirty pages. */
  takeFile(file: number): WriteBack {
    const taken: Page[] = [];
    for (const segment of [...this.files.keys()]) {
      if (fileOf(segment) === file) this.takeSegment(segment, taken);
    }
    return inOrder(taken);
  }

  /** Takes the pages that the flusher writes at `now`, in a cache of `cached` pages. */
  takeDue(now: Nanoseconds, cached: number): WriteBack {
    const taken: Page[] = [];
    for (const [segment, { since }] of [...this.files]) {
      const tooMuch = this.count > cached * DIRTY_BACKGROUND_RATIO;
      if (!tooMuch && now - since < DIRTY_EXPIRE) break; // the others became dirty later
      this.takeSegment(segment, taken);
    }
    return inOrder(taken);
  }

  throttles(cached: number): boolean {
    return this.count > (cached * (DIRTY_BACKGROUND_RATIO + DIRTY_RATIO)) / 2;
  }

  private takeSegment(segment: Page, taken: Page[]): void {
    for (const slot of this.files.get(segment)!.slots) {
      const page = this.pages[slot]! - 1;
      if (page >= 0 && segmentOf(page) === segment && this.take(slot)) taken.push(page);
    }
  }
}

/** The number of the first page of the file that a page is in. */
function segmentOf(page: Page): Page {
  return page - (page % SEGMENT_BLOCKS);
}

/** Sorts pages by file and block, and counts the runs. */
export function inOrder(taken: readonly Page[]): WriteBack {
  const pages = [...taken].sort((a, b) => a - b);
  const runs = pages.filter((page, i) => i === 0 || page !== pages[i - 1]! + 1).length;
  return { pages, runs };
}
