/**
 * Page access on a server whose memory is sampled (`../buffers/sampling.ts`). Pages in the sample
 * go through a proportionally smaller buffer pool and page cache. For other pages, the level that
 * holds them is drawn at random, and the access costs the same as for a sampled page.
 *
 * Outside the sample, a hit is free, a copy costs CPU time, and a disk read costs its wait and its
 * load on the disk. A victim is dirty as often as in the sample; the backend that needs the buffer
 * writes it, and is throttled if too much of the page cache is dirty. Dirtying such a page is not
 * recorded, because the writes of sampled pages are scaled up to cover it. Left out: two backends
 * sharing one read of such a page, and its victim waiting for a WAL flush.
 */

import type { Nanoseconds, Random } from '../../kernel/index.ts';
import { type BufferPool, MISS } from '../buffers/buffer-pool.ts';
import { blockOf, NO_PAGE, type Page } from '../buffers/page.ts';
import type { BufferRing } from '../buffers/rings.ts';
import { type Estimate, NOT_SAMPLED, PageSample } from '../buffers/sampling.ts';
import { CPU, DATA_FILE_WRITE, type WaitState } from '../waits.ts';
import type { StorageOwner, StorageStart } from './owner.ts';
import type { PageCache } from './page-cache.ts';
import type { PageReads } from './page-reads.ts';

/** The levels at which an access can find its page. */
export const IN_BUFFERS = 0;
export const IN_PAGE_CACHE = 1;
export const ON_DISK = 2;

/** The sampling unit, one read's worth: this many adjacent blocks are all in or all out. */
export const STRETCH = 16;
/** The victim counts are halved when they reach this number, so recent ones weigh more. */
const VICTIMS = 1024;

/** A run of adjacent pages outside the sample: a buffer hit, or a read that ends at `readyAt`. */
export interface OutsideRun {
  readonly pages: number;
  readonly isHit: boolean;
  readonly readyAt: Nanoseconds;
}

export class SampledPages {
  readonly sample: PageSample;
  private readonly random: Random;
  private readonly cache: PageCache;
  private readonly reads: PageReads;
  private readonly owner: StorageOwner;
  private pool!: BufferPool;
  /** A page outside the sample that was not found in shared buffers, and is about to be read. */
  private missed: Page = NO_PAGE;
  private missedLevel = IN_BUFFERS;
  /** Evictions within the sample, and how many of them were dirty. */
  private victims = 0;
  private dirtyVictims = 0;

  constructor(
    cache: PageCache,
    reads: PageReads,
    owner: StorageOwner,
    random: Random,
    start: StorageStart,
  ) {
    const { buffers, osCache } = start;
    const isCached =
      osCache === 'warm' && (!owner.backend.traits.isSeparated || reads.localCache !== null);
    const first = buffers === 'warm' ? IN_BUFFERS : isCached ? IN_PAGE_CACHE : ON_DISK;
    this.sample = new PageSample({ oneOf: cache.oneOf, levels: 3, stretch: STRETCH, first });
    this.cache = cache;
    this.reads = reads;
    this.owner = owner;
    this.random = random;
  }

  of(pool: BufferPool): void {
    this.pool = pool;
  }

  isOutside(page: Page): boolean {
    return this.sample.partOf(page) === NOT_SAMPLED;
  }

  /** The buffer hit ratio and its sampling error. */
  hitRatio(since: Float64Array): Estimate {
    return this.sample.estimate(IN_BUFFERS, since);
  }

  /** Accesses a page briefly. Returns true if it is in shared buffers. */
  touch(page: Page): boolean {
    if (this.isOutside(page)) return this.isHit(page);
    const isIn = this.pool.touch(page);
    if (isIn) this.sample.found(page, IN_BUFFERS);
    return isIn;
  }

  /** Like `touch`, for a scan with a ring, which raises the usage count to at most 1. */
  use(page: Page, ring: BufferRing | null): boolean {
    if (this.isOutside(page)) return this.isHit(page);
    const { pool } = this;
    const buffer = pool.find(page);
    if (buffer === MISS || pool.ioInProgress(buffer)) return false;
    pool.hit(buffer, ring);
    this.sample.found(page, IN_BUFFERS);
    return true;
  }

  /** Draws hit or miss. A miss is remembered, so asking again before the read repeats it. */
  private isHit(page: Page): boolean {
    if (page === this.missed) return false;
    const level = this.sample.draw(page, this.random.uniform());
    if (level === IN_BUFFERS) {
      this.pool.hits++;
      return true;
    }
    this.missed = page;
    this.missedLevel = level;
    return false;
  }

  /**
   * ReadBuffer for a page outside the sample. Returns the CPU time for copies, which the caller
   * must spend. For a sequential reader the kernel reads `STRETCH` pages at a time. This matches
   * the sample, where all pages of a run but the first are found in the page cache.
   */
  *read(page: Page, wait: WaitState, isInOrder = false) {
    if (this.isHit(page)) return 0;
    const { reads } = this;
    const { costs, backend } = this.owner;
    const level = this.missedLevel;
    this.missed = NO_PAGE;
    this.pool.reads++;
    wait.buffers.reads++;
    const copies = costs.pageRead + (yield* this.evict(wait));
    const count = isInOrder && !backend.traits.isSeparated ? STRETCH : 1;
    return copies + (yield* reads.read(page, level === ON_DISK ? count : 0, wait));
  }

  /**
   * Starts reading at most `most` adjacent pages outside the sample, within one sampling unit. All
   * are found at the same level as the first.
   */
  startRun(page: Page, most: number): OutsideRun {
    const { reads } = this;
    const pages = Math.min(most, STRETCH - (blockOf(page) % STRETCH));
    const level = this.sample.draw(page, this.random.uniform(), pages);
    if (level === IN_BUFFERS) {
      this.pool.hits += pages;
      return { pages, isHit: true, readyAt: 0 };
    }
    this.pool.reads += pages;
    const isOnDisk = level === ON_DISK;
    const readyAt = isOnDisk ? reads.start(page, pages) : reads.startCached(page, pages);
    return { pages, isHit: false, readyAt };
  }

  /** Extends a file by a page outside the sample. Returns the CPU time owed for an eviction. */
  *extend(wait: WaitState) {
    this.pool.extensions++;
    return yield* this.evict(wait);
  }

  /** Records an eviction within the sample. */
  noteVictim(isDirty: boolean): void {
    this.victims++;
    if (isDirty) this.dirtyVictims++;
    if (this.victims < VICTIMS) return;
    this.victims /= 2;
    this.dirtyVictims /= 2;
  }

  private *evict(wait: WaitState) {
    const { cache, owner } = this;
    if (!this.random.chance(this.dirtyVictims / Math.max(1, this.victims))) return 0;
    while (cache.throttlesWriters) {
      wait.now(DATA_FILE_WRITE);
      yield cache.waitForRoom();
      wait.now(CPU);
    }
    return owner.costs.pageRead;
  }
}
