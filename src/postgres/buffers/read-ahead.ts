/**
 * The kernel's sequential read-ahead for one reader (mm/readahead.c). The first miss of a sequence
 * reads two pages, and each later miss doubles the window, up to 128 KiB.
 *
 * Left out: the marker inside a window that triggers the next read early, which hides a fast disk's
 * latency.
 */
import { blockOf, type Page } from './page.ts';

/** read_ahead_kb, 128, in pages of 8 KiB. */
export const READ_AHEAD_PAGES = 16;

/** get_init_ra_size for a read of two pages of 4 KiB. */
const FIRST_WINDOW = 2;
const NOWHERE = -2;

export class ReadAhead {
  private last = NOWHERE;
  private window = 0;
  private readonly fileBlocks: number;
  private readonly stretch: number;

  /**
   * Reads never pass `fileBlocks`, the end of the file. `stretch` is the sampling unit in blocks,
   * or 0 without sampling; with sampling, a window is the rest of the current unit.
   */
  constructor(fileBlocks: number, stretch = 0) {
    this.fileBlocks = fileBlocks;
    this.stretch = stretch;
  }

  /** Records a cache hit. */
  hit(page: Page): void {
    this.last = blockOf(page);
  }

  /** Records a cache miss. Returns the number of pages to read from disk. */
  miss(page: Page): number {
    const block = blockOf(page);
    const left = Math.max(1, this.fileBlocks - block);
    if (this.stretch > 0) return Math.min(left, this.leftOf(block));
    const sequential = block === this.last + 1 || (block === 0 && this.last === NOWHERE);
    this.last = block;
    if (!sequential) {
      this.window = 0;
      return 1;
    }
    this.window = Math.min(READ_AHEAD_PAGES, this.window === 0 ? FIRST_WINDOW : 2 * this.window);
    return Math.min(this.window, left);
  }

  /** The blocks left in the sampling unit for a sequential reader, which enters it at its start. */
  private leftOf(block: number): number {
    const passed = block % this.stretch;
    const isInOrder = passed === 0 || block === this.last + 1;
    this.last = block;
    return isInOrder ? this.stretch - passed : 1;
  }
}
