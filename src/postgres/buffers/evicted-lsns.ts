import type { Lsn } from '../lsn.ts';
import type { BufferPool } from './buffer-pool.ts';
import { type Page, pageOf } from './page.ts';

/**
 * The LSNs of evicted pages. Only those after the redo pointer are stored: such a page already has
 * a full-page image in this checkpoint cycle and needs no other if it is read back and changed. All
 * other pages count as LSN 0.
 */
export class EvictedLsns {
  redoLsn: Lsn = 0;
  private readonly lsns = new Map<Page, Lsn>();

  /** A page is evicted, written out with this LSN. */
  remember(page: Page, lsn: Lsn): void {
    if (lsn > this.redoLsn) this.lsns.set(page, lsn);
  }

  /** Records the LSNs of all pages in a pool that is about to be lost, for redo. */
  rememberAll(pool: Pick<BufferPool, 'lsnOf' | 'pageIn' | 'sweep'>): void {
    for (let buffer = 0; buffer < pool.sweep.everUsed; buffer++) {
      const lsn = pool.lsnOf(buffer);
      if (lsn > 0) this.remember(pool.pageIn(buffer), lsn);
    }
  }

  /** Takes over the page LSNs of the server whose data directory was copied. */
  adopt(pool: Pick<BufferPool, 'lsnOf' | 'pageIn' | 'sweep' | 'evictedLsns'>): void {
    this.lsns.clear();
    for (const [page, lsn] of pool.evictedLsns.lsns) this.remember(page, lsn);
    this.rememberAll(pool);
  }

  /** Removes and returns the LSN of a page that is read back; 0 if none is stored. */
  recall(page: Page): Lsn {
    if (this.lsns.size === 0) return 0;
    const lsn = this.lsns.get(page) ?? 0;
    if (lsn > 0) this.lsns.delete(page);
    return lsn;
  }

  /** Caps all LSNs at `end`, the end of the surviving WAL. */
  cutTo(end: Lsn): void {
    for (const [page, lsn] of [...this.lsns]) if (lsn > end) this.lsns.set(page, end);
  }

  /** All pages with their LSNs, in LSN order: the pages that redo must change. */
  inOrder(): [page: Page, lsn: Lsn][] {
    return [...this.lsns].sort(([a, lsnA], [b, lsnB]) => lsnA - lsnB || a - b);
  }

  /**
   * Drops LSNs up to the redo pointer of a completed checkpoint. This cannot be done when the
   * checkpoint starts, because until it completes a crash recovers from the previous one.
   */
  moveRedo(redoLsn: Lsn): void {
    this.redoLsn = redoLsn;
    for (const [page, lsn] of [...this.lsns]) if (lsn <= redoLsn) this.lsns.delete(page);
  }

  /** Drops the LSNs of a relation's pages from block `blocks` on. */
  drop(file: number, blocks: number): void {
    const [from, to] = [pageOf(file, blocks), pageOf(file + 1, 0)];
    for (const page of [...this.lsns.keys()]) {
      if (page >= from && page < to) this.lsns.delete(page);
    }
  }

  get size(): number {
    return this.lsns.size;
  }
}
