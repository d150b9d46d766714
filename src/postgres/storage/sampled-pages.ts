/**
 * Page access on a server whose memory is sampled (`../buffers/sampling.ts`). Pages in the sample
 * go through a proportionally smaller buffer pool and page cache. For other pages, the level that
 * holds them is drawn at random, and the access costs the same as for a sampled page.
 *
 * A draw must agree with what the run has already done. A page that was used or changed lately is
 * in shared buffers without a draw, so an UPDATE's page is there for the next statement and an
 * index's root never misses. For any other page, the draw follows sampled accesses in the same
 * context (`../buffers/level-history.ts`).
 *
 * Outside the sample, a hit is free, a copy costs CPU time, and a disk read costs its wait and its
 * load on the disk. A victim is dirty as often as in the sample; the backend that needs the buffer
 * writes it, and is throttled if too much of the page cache is dirty. Dirtying such a page is not
 * recorded, because the writes of sampled pages are scaled up to cover it. On separated
 * storage, where a read can last as long as the storage lags, replay and other backends wait for a
 * read in progress. Left out: that wait on a local disk, and a victim waiting for a WAL flush.
 */

import type { Random } from '../../kernel/index.ts';
import { type BufferPool, MISS } from '../buffers/buffer-pool.ts';
import {
  ADDED_BY_PRIMARY,
  CHANGED_BY_PRIMARY,
  type Context,
  IN_BUFFERS,
  IN_PAGE_CACHE,
  LevelHistory,
  NO_CONTEXT,
  ON_DISK,
  UNAPPLIED,
} from '../buffers/level-history.ts';
import { blockOf, fileOf, type Page } from '../buffers/page.ts';
import type { ReadAhead } from '../buffers/read-ahead.ts';
import { NOT_RECENT, RecentPages } from '../buffers/recent-pages.ts';
import type { BufferRing } from '../buffers/rings.ts';
import { type Estimate, NOT_SAMPLED, PageSample } from '../buffers/sampling.ts';
import { CPU, DATA_FILE_WRITE, type WaitState } from '../waits.ts';
import type { StorageOwner, StorageStart } from './owner.ts';
import type { PageCache } from './page-cache.ts';
import type { PageReads } from './page-reads.ts';

/** The sampling unit, one read's worth: this many adjacent blocks are all in or all out. */
const STRETCH = 16;
/** Recent pages number at most this many, and at most this share of shared buffers. */
const MOST_RECENT = 65_536;
const RECENT_SHARE = 0.25;
/** An access continues a scan if the preceding block is among this many latest pages. */
const LATEST = 1024;
/** The victim counts are halved when they reach this number, so recent ones weigh more. */
const VICTIMS = 1024;

export class SampledPages {
  readonly sample: PageSample;
  private readonly random: Random;
  private readonly cache: PageCache;
  private readonly reads: PageReads;
  private readonly owner: StorageOwner;
  private pool!: BufferPool;
  private history: LevelHistory;
  /** Pages used lately, in and outside the sample. One below IN_BUFFERS is about to be read. */
  private recent!: RecentPages;
  /** The pages that became recent last, with the level at which each was found. */
  private latest!: RecentPages;
  /** By file, its length in blocks when the caches were warmed. */
  private readonly firstLengths = new Map<number, number>();
  /** The pages outside the sample that are being read from separated storage. */
  private readonly reading = new Set<Page>();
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
    this.sample = new PageSample({ oneOf: cache.oneOf, levels: 3, stretch: STRETCH });
    this.cache = cache;
    this.reads = reads;
    this.owner = owner;
    this.random = random;
    const first = start.buffers === 'warm' ? IN_BUFFERS : this.levelBelow(start.osCache === 'warm');
    this.history = new LevelHistory(cache.oneOf, first);
  }

  of(pool: BufferPool): void {
    const capacity = Math.min(MOST_RECENT, RECENT_SHARE * pool.size * this.sample.oneOf);
    this.pool = pool;
    this.recent = new RecentPages(capacity);
    this.latest = new RecentPages(Math.min(LATEST, capacity));
  }

  /** Records a file's length when the caches are warmed. They cannot hold its later blocks. */
  noteLength(file: number, blocks: number): void {
    this.firstLengths.set(file, blocks);
  }

  /** Starts again with empty shared buffers. `isCached` is whether the cache below is intact. */
  reset(isCached: boolean): void {
    this.history = new LevelHistory(this.sample.oneOf, this.levelBelow(isCached));
    this.recent.clear();
    this.latest.clear();
  }

  /** Discards the reads in progress, whose processes a crash has ended. */
  abortReads(): void {
    this.reading.clear();
  }

  private levelBelow(isCached: boolean): number {
    const hasCache = !this.owner.backend.traits.isSeparated || this.reads.localCache !== null;
    return isCached && hasCache ? IN_PAGE_CACHE : ON_DISK;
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
    if (isIn) this.found(page, IN_BUFFERS);
    return isIn;
  }

  /** Like `touch`, for a scan with a ring, which raises the usage count to at most 1. */
  use(page: Page, ring: BufferRing | null): boolean {
    if (this.isOutside(page)) return this.isHit(page);
    const { pool } = this;
    const buffer = pool.find(page);
    if (buffer === MISS || pool.ioInProgress(buffer)) return false;
    pool.hit(buffer, ring);
    this.found(page, IN_BUFFERS);
    return true;
  }

  /** Whether a page outside the sample has a buffer for certain, even if it is still being read. */
  isRecent(page: Page): boolean {
    return this.recent.get(page) === IN_BUFFERS || this.isBeingRead(page);
  }

  /** Whether a page outside the sample is being read from separated storage. */
  isBeingRead(page: Page): boolean {
    return this.reading.size > 0 && this.reading.has(page);
  }

  /** Ends the read that `take` began. Returns whether other processes may be waiting for it. */
  finishRead(page: Page): boolean {
    if (!this.reading.delete(page)) return false;
    this.recent.set(page, IN_BUFFERS);
    return true;
  }

  /** Records that a page is in shared buffers because it has just been changed. */
  changed(page: Page): void {
    this.recent.set(page, IN_BUFFERS);
  }

  /** Records an access of a sampled page, which is in shared buffers afterwards. */
  found(page: Page, level: number): void {
    this.sample.found(page, level);
    if (this.learn(page, level) !== IN_BUFFERS) this.recent.set(page, IN_BUFFERS);
  }

  /**
   * Records where a sampled page is, unless a prefetch has done so. Returns the level that the page
   * then has among the recent ones.
   */
  learn(page: Page, level: number): number {
    const known = this.recent.get(page);
    if (known === level || known > IN_BUFFERS) return known;
    // The other pages make up for a recent page that was evicted after all.
    const context = known === IN_BUFFERS ? NO_CONTEXT : this.contextOf(page);
    const followsDraw = context <= ON_DISK && this.isOutside(page - 1);
    if (!followsDraw) this.history.learn(page, context, level);
    this.remember(page, level);
    return level;
  }

  /** Returns where a page outside the sample is. Asking again repeats the answer. */
  private levelOf(page: Page): number {
    const known = this.recent.get(page);
    if (known !== NOT_RECENT) return known;
    const level = this.history.draw(page, this.contextOf(page), this.random.uniform());
    this.remember(page, level);
    return level;
  }

  private contextOf(page: Page): Context {
    if (this.reads.isUnapplied(page)) {
      if (!this.owner.inRecovery) return UNAPPLIED;
      const isNew = blockOf(page) >= (this.firstLengths.get(fileOf(page)) ?? Infinity);
      return isNew ? ADDED_BY_PRIMARY : CHANGED_BY_PRIMARY;
    }
    const before = blockOf(page) > 0 ? this.latest.get(page - 1) : NOT_RECENT;
    return before === NOT_RECENT ? NO_CONTEXT : before;
  }

  private remember(page: Page, level: number): void {
    this.recent.set(page, level);
    this.latest.set(page, level);
  }

  /** Whether a page outside the sample has to be read into shared buffers. */
  isAbsent(page: Page): boolean {
    return this.levelOf(page) !== IN_BUFFERS;
  }

  /** Accesses a page outside the sample if it is in shared buffers, and returns whether it is. */
  private isHit(page: Page): boolean {
    if (this.isBeingRead(page) || this.isAbsent(page)) return false;
    this.sample.countOther();
    this.pool.hits++;
    return true;
  }

  /**
   * Starts reading an absent page outside the sample into shared buffers, and returns whether it
   * was cached. The caller must call `finishRead` when the page has arrived.
   */
  take(page: Page): boolean {
    const level = this.levelOf(page);
    this.recent.set(page, IN_BUFFERS);
    if (this.owner.backend.traits.isSeparated) this.reading.add(page);
    this.sample.countOther();
    this.pool.reads++;
    return this.reads.takePrefetched(page) || level !== ON_DISK;
  }

  /** Like `PageReads.advise`, for a page in or outside the sample. */
  advise(page: Page): number {
    if (!this.isOutside(page)) {
      const missing = this.reads.adviseBelow(page);
      this.learn(page, missing > 0 ? ON_DISK : IN_PAGE_CACHE);
      return missing;
    }
    if (this.levelOf(page) !== ON_DISK) return 0;
    if (this.owner.backend.traits.isSeparated) return this.reads.adviseBelow(page);
    this.recent.set(page, IN_PAGE_CACHE);
    return 1;
  }

  /**
   * ReadBuffer for a page outside the sample that is not being read. Returns the CPU time for
   * copies, which the caller must spend after calling `finishRead`.
   */
  *read(page: Page, wait: WaitState, readAhead: ReadAhead | undefined) {
    if (this.isHit(page)) return 0;
    const count = pagesToRead(page, this.take(page), readAhead);
    wait.buffers.reads++;
    const copy = this.owner.costs.pageRead + (yield* this.reads.read(page, count, wait));
    return copy + (yield* this.evict(wait));
  }

  /**
   * Looks for a sampled page below shared buffers and caches it. Returns the pages to read, or 0.
   */
  lookUp(page: Page, readAhead: ReadAhead | undefined): number {
    const isCached = this.reads.lookUp(page) === 0;
    this.found(page, isCached ? IN_PAGE_CACHE : ON_DISK);
    return pagesToRead(page, isCached, readAhead);
  }

  /** Extends a file by a page outside the sample. Returns the CPU time owed for an eviction. */
  *extend(page: Page, wait: WaitState) {
    this.pool.extensions++;
    this.changed(page);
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
    const { cache } = this;
    if (!this.random.chance(this.dirtyVictims / Math.max(1, this.victims))) return 0;
    while (cache.throttlesWriters) {
      wait.now(DATA_FILE_WRITE);
      yield cache.waitForRoom();
      wait.now(CPU);
    }
    return this.reads.evictionCost;
  }
}

/**
 * Returns the pages that a read requests from the store, or 0. A window may cross the sample's
 * edge, so the pages that were read ahead enter the cache only when the reader reaches them.
 */
function pagesToRead(page: Page, isCached: boolean, readAhead: ReadAhead | undefined): number {
  if (!isCached && !readAhead?.isAhead(page)) return readAhead?.miss(page) ?? 1;
  readAhead?.hit(page);
  return 0;
}
