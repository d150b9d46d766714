/**
 * pg_subtrans: the parent of each subtransaction ID (subtrans.c, slru.c).
 *
 * A snapshot holds up to 64 subtransaction IDs per transaction (PGPROC_MAX_CACHED_SUBXIDS). With
 * more it overflows, and each row version written since the oldest running transaction began needs
 * a parent lookup. Parents are stored on pages of 2048 IDs. Up to version 16, 32 pages are cached
 * under one lock (SubtransSLRU); later versions cache subtransaction_buffers, in banks of 16 with a
 * lock each. A hit takes the lock in shared mode. A miss takes it exclusively, to choose a buffer
 * and again after the read, so concurrent misses serialize and throughput collapses.
 * `../xact/subtrans-lookups.ts` has the backend's side.
 *
 * Measured on PostgreSQL 15.18: scanning 200,000 rows, each changed by its own running
 * subtransaction, took 800,000 lookups and 14 ms extra. Reading 500,000 such rows by key caused
 * 0.87 misses per read (244 pages, 32 cached) at 5 us each with one client on one core. On two
 * cores, 16 clients read 27% less at 8 to 10 us per miss, and 64 clients 33% less at 16 us.
 *
 * Left out: lookups for rows that scans read; stopping at the old version of a HOT update found by
 * index (two of four lookups, none a miss); changes before the run's first savepoint; writing
 * evicted pages (one per 2048 IDs); and the newest page's permanent buffer.
 */

import { PAGE_BYTES } from '../../hardware/sizes.ts';
import { type Nanoseconds, Signal, type Simulation } from '../../kernel/index.ts';
import type { PostgresSettings } from '../guc/settings.ts';
import type { RowId } from '../locking/row-locks.ts';
import { LWLock } from './lwlock.ts';
import type { Xid } from './ordered-xids.ts';
import type { Snapshot } from './snapshot.ts';

/** The maximum number of subtransaction IDs per transaction in a snapshot. */
export const CACHED_SUBXIDS = 64;

const IDS_ON_PAGE = 2048; // 8 kB, 4 bytes each
const BUFFERS_IN_BANK = 16; // SLRU_BANK_SIZE

export interface Author {
  readonly xid: Xid;
  readonly isSubtransaction: boolean;
}

const FIRST_SWEEP = 1024;

/** The last writer of each row, kept while a snapshot may see it as running. */
export class Authors {
  /** Iteration order does not matter. */
  private readonly last = new Map<RowId, Author>();
  private sweepAt = FIRST_SWEEP;

  /** Records a row's writer. Entries older than `horizon` are swept periodically. */
  note(row: RowId, author: Author, horizon: Xid): void {
    this.last.set(row, author);
    if (this.last.size < this.sweepAt) return;
    for (const [each, { xid }] of this.last) if (xid < horizon) this.last.delete(each);
    this.sweepAt = Math.max(FIRST_SWEEP, 2 * this.last.size);
  }

  of(row: RowId): Author | undefined {
    return this.last.get(row);
  }
}

/** A bank of buffers that share one lock, with LRU eviction. */
export class SubtransBank {
  readonly lock: LWLock;
  /** Fires whenever a page read completes. */
  readonly hasRead: Signal;
  private readonly buffers: number;
  /** Pages in LRU order; true while the page is being read. */
  private readonly pages = new Map<number, boolean>();

  constructor(sim: Simulation, buffers: number, wake: Nanoseconds) {
    this.lock = new LWLock(sim, wake);
    this.hasRead = new Signal(sim);
    this.buffers = buffers;
  }

  /** Marks a cached page as used. Returns false if it is absent or still being read. */
  use(page: number): boolean {
    if (this.pages.get(page) !== false) return false;
    this.pages.delete(page);
    this.pages.set(page, false);
    return true;
  }

  /** Reserves a buffer for a read. False if the page has one already, or all are being read. */
  beginRead(page: number): boolean {
    if (this.pages.has(page)) return false;
    if (this.pages.size >= this.buffers) {
      const victim = this.oldest();
      if (victim === null) return false;
      this.pages.delete(victim);
    }
    this.pages.set(page, true);
    return true;
  }

  private oldest(): number | null {
    for (const [page, isBeingRead] of this.pages) if (!isBeingRead) return page;
    return null;
  }

  endRead(page: number): void {
    this.pages.delete(page);
    this.pages.set(page, false);
    this.hasRead.fire();
  }
}

/** One server's cache of pg_subtrans pages. */
export class SubtransPages {
  /** Hit and read counts, as in pg_stat_slru. */
  hits = 0;
  reads = 0;
  readonly buffers: number;
  private banks: readonly SubtransBank[] = [];
  private readonly makeBanks: () => readonly SubtransBank[];

  /** `wake` is the latency from a lock's release until a waiter runs again. */
  constructor(sim: Simulation, settings: PostgresSettings, wake: Nanoseconds) {
    const hasBanks = 'subtransaction_buffers' in settings; // since 17
    this.buffers = hasBanks ? buffersOf(settings) : 32; // NUM_SUBTRANS_BUFFERS
    const inBank = hasBanks ? BUFFERS_IN_BANK : this.buffers;
    this.makeBanks = () =>
      Array.from({ length: this.buffers / inBank }, () => new SubtransBank(sim, inBank, wake));
    this.restart();
  }

  /** Empties the cache at server start. */
  restart(): void {
    this.banks = this.makeBanks();
  }

  /** The page that stores an ID's parent. */
  pageOf(xid: Xid): number {
    return Math.floor(xid / IDS_ON_PAGE);
  }

  bankOf(page: number): SubtransBank {
    return this.banks[page % this.banks.length]!;
  }
}

/** Whether the snapshot needs the writer's parent to decide a row's visibility. */
export function needsParents({ xmin, xmax, hasOverflowed }: Snapshot, { xid }: Author): boolean {
  return hasOverflowed && xid >= xmin && xid < xmax;
}

/** subtransaction_buffers in pages, rounded to whole banks. 0 means 1/512 of shared_buffers. */
function buffersOf({ subtransaction_buffers: given, shared_buffers }: PostgresSettings): number {
  const wanted = Math.floor((given > 0 ? given : shared_buffers / 512) / PAGE_BYTES);
  const whole = Math.max(BUFFERS_IN_BANK, wanted - (wanted % BUFFERS_IN_BANK));
  return given > 0 ? whole : Math.min(1024, whole);
}
