/** Measures a primary's page changes, evictions and WAL during a short pilot run. */
import { ln, type Nanoseconds, toSeconds } from '../../kernel/index.ts';
import { fileOf, NO_PAGE, type Page } from '../buffers/page.ts';
import type { Server } from '../server.ts';
import { type FileLoad, PageChanges } from './page-changes.ts';

/** A primary's write load. Rates are per second. */
export interface WriteLoad {
  readonly files: ReadonlyMap<number, FileLoad>;
  /** The rate at which a page is evicted from shared buffers, by file. */
  readonly evictionRates: ReadonlyMap<number, number>;
  /** The share of the pages read into shared buffers that were then changed. */
  readonly changedShare: number;
  readonly changeRate: number;
  /** WAL bytes without full-page images. */
  readonly recordByteRate: number;
  /** The mean size of a full-page image; 0 if there were none. */
  readonly imageBytes: number;
  /** Pages that backends write to the page cache. */
  readonly backendWriteRate: number;
}

export class WriteLoadProbe {
  readonly changes: PageChanges;
  private readonly server: Server;
  private readonly resident: ReadonlySet<Page>;
  private readonly since: Nanoseconds;
  private readonly recordBytes: number;
  private readonly backendWrites: number;

  /** Starts observing `server`, whose simulation must be discarded afterwards. */
  constructor(server: Server) {
    const { storage, wal } = server;
    this.server = server;
    this.resident = new Set(residentPages(server));
    this.since = storage.sim.now;
    this.recordBytes = wal.bytes - wal.imageBytes;
    this.backendWrites = storage.written.backend;
    this.changes = new PageChanges(storage);
    storage.onChange = this.changes.add;
  }

  /** Returns the load seen so far, with all rates multiplied by `speed`. */
  load(speed = 1): WriteLoad {
    const { storage, wal } = this.server;
    const seconds = toSeconds(storage.sim.now - this.since) / speed;
    const resident = residentPages(this.server);
    const entered = resident.filter((page) => !this.resident.has(page));
    const changed = entered.filter((page) => this.changes.has(page));
    return {
      files: this.changes.files(seconds),
      evictionRates: this.evictionRates(new Set(resident), seconds),
      changedShare: changed.length / Math.max(1, entered.length),
      changeRate: this.changes.count / seconds,
      recordByteRate: (wal.bytes - wal.imageBytes - this.recordBytes) / seconds,
      imageBytes: wal.imageBytes / Math.max(1, wal.images),
      backendWriteRate: (storage.written.backend - this.backendWrites) / seconds,
    };
  }

  private evictionRates(resident: ReadonlySet<Page>, seconds: number): Map<number, number> {
    const files = new Map<number, { before: number; kept: number }>();
    for (const page of this.resident) {
      const tally = files.get(fileOf(page)) ?? { before: 0, kept: 0 };
      files.set(fileOf(page), tally);
      tally.before++;
      if (resident.has(page)) tally.kept++;
    }
    const rates = new Map<number, number>();
    for (const [file, { before, kept }] of files) {
      rates.set(file, ln(before / Math.max(0.5, kept)) / seconds);
    }
    return rates;
  }
}

/** Returns the pages in a server's shared buffers. */
export function residentPages({ storage }: Server): Page[] {
  storage.begin();
  const { pool } = storage;
  const pages = Array.from({ length: pool.sweep.everUsed }, (_, buffer) => pool.pageIn(buffer));
  return pages.filter((page) => page !== NO_PAGE);
}
