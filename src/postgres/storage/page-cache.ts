/**
 * A host's page cache and its write-back process, shared by all servers on the host.
 *
 * Pages that Postgres writes stay here until their file is fsynced or the kernel's flusher writes
 * them. The flusher wakes every 5 s, or at once when a tenth of the cache is dirty; above 15 %,
 * writers are throttled (`../buffers/dirty-pages.ts`). A run of adjacent pages is one request. At
 * most the device's queue depth of requests is in flight, so reads can interleave.
 *
 * If the host's memory is sampled (`../buffers/sampling.ts`), the cache is `oneOf` times smaller
 * and each write-back request is issued `oneOf` times.
 */

import type { Host } from '../../hardware/host.ts';
import { PAGE_BYTES } from '../../hardware/sizes.ts';
import { type Nanoseconds, type Process, Signal, type Simulation } from '../../kernel/index.ts';
import { DiskPages } from '../../storage/local.ts';
import {
  DIRTY_BACKGROUND_RATIO,
  WRITEBACK_INTERVAL,
  type WriteBack,
} from '../buffers/dirty-pages.ts';
import {
  MINIMUM_BYTES,
  OperatingSystemCache,
  pageCacheBytes,
} from '../buffers/operating-system-cache.ts';
import { fileOf, type Page, pageOf } from '../buffers/page.ts';
import { requestCost } from '../io-costs.ts';

/** Temporary files for sorts and hashes are numbered above all relation files. */
const FIRST_TEMPORARY = 1 << 20;
/** The maximum pages per request: max_sectors_kb of a common block device, 1,280 kB. */
const REQUEST_PAGES = 160;

/** One write request to the disk. */
interface Request {
  readonly file: number;
  readonly pages: number;
}

export interface PageCacheOptions {
  /** The total for all servers on the host. */
  readonly sharedBuffersBytes: number;
  /** Connections to set memory aside for, whether or not they exist. */
  readonly connections?: number;
  /** One page in `oneOf` is simulated on this host; 1 means all. */
  readonly oneOf?: number;
  /** The CPU time of writing one page back. */
  readonly diskWrite: Nanoseconds;
}

export class PageCache {
  /** The largest size in sampled pages. Backend memory reduces the actual size. */
  capacity: number;
  /** One page in `oneOf` is simulated, here and in shared buffers. */
  readonly oneOf: number;
  /** For an observer: called whenever a process writes a page. */
  onWrite: (() => void) | null = null;
  /** For an observer: called when the flusher or an fsync begins to write these requests. */
  onWriteBack: ((requests: readonly Request[]) => void) | null = null;
  /** When the flusher first wakes, counted from the host's start. A steady start may move it. */
  firstFlushAt: Nanoseconds = WRITEBACK_INTERVAL;
  private made: OperatingSystemCache | null = null;
  /** Each server's initially cached pages, computed on first use of the cache. */
  private warm: (() => ArrayLike<Page>)[] = [];
  private readonly sim: Simulation;
  private readonly host: Host;
  private readonly store: DiskPages;
  private readonly diskWrite: Nanoseconds;
  private temporaryFiles = 0;
  /** The host's memory in use when the cache was last resized. */
  private memoryUsed = -1;
  /** For each file, the time at which its last submitted write completes. */
  private readonly underWay = new Map<number, Nanoseconds>();
  /** Signals that wake the flusher early, and that wake throttled writers after a flush. */
  private wanted: Signal;
  private room: Signal;

  constructor(sim: Simulation, host: Host, options: PageCacheOptions) {
    const { sharedBuffersBytes, connections = 0, oneOf = 1 } = options;
    const capacity = () => {
      const { memoryBytes } = host;
      const bytes = pageCacheBytes({ memoryBytes, sharedBuffersBytes, connections });
      return Math.floor(bytes / PAGE_BYTES / oneOf);
    };
    this.sim = sim;
    this.host = host;
    this.store = new DiskPages(host.disk);
    this.oneOf = oneOf;
    this.diskWrite = options.diskWrite;
    this.capacity = capacity();
    this.wanted = new Signal(sim);
    this.room = new Signal(sim);
    host.spawn(this.flusher(), host.group, this);
    host.onPowerOff(() => {
      this.warm = [];
      this.underWay.clear();
      this.made?.powerOff();
    });
    host.onPowerOn(() => {
      if (this.capacity !== capacity()) this.made = null; // the host was resized
      this.capacity = capacity();
      this.wanted = new Signal(sim);
      this.room = new Signal(sim);
      host.spawn(this.flusher(), host.group, this);
    });
  }

  get pages(): OperatingSystemCache {
    this.made ??= new OperatingSystemCache(this.capacity);
    if (this.warm.length > 0) this.begin(this.made);
    const { used } = this.host.memory;
    if (used !== this.memoryUsed) {
      this.memoryUsed = used;
      this.made.resize(this.currentCapacity);
    }
    return this.made;
  }

  /** The size in sampled pages that the host's processes leave at present. */
  get currentCapacity(): number {
    const bytes = Math.max(MINIMUM_BYTES, this.host.memory.cacheBytes);
    return Math.min(this.capacity, Math.floor(bytes / PAGE_BYTES / this.oneOf));
  }

  /** The number of dirty pages in the sample. */
  get dirtyPages(): number {
    return this.made?.dirty.count ?? 0;
  }

  /** Registers a server's initially cached pages, hottest first. */
  add(hottest: () => ArrayLike<Page>): void {
    this.warm.push(hottest);
  }

  private begin(cache: OperatingSystemCache): void {
    const lists = this.warm.map((hottest) => hottest());
    this.warm = [];
    if (lists.length === 1) {
      cache.warm(lists[0]!);
      return;
    }
    const longest = Math.max(...lists.map(({ length }) => length));
    const all = new Float64Array(lists.reduce((sum, { length }) => sum + length, 0));
    for (let rank = 0, count = 0; rank < longest; rank++) {
      for (const list of lists) if (rank < list.length) all[count++] = list[rank]!;
    }
    cache.warm(all);
  }

  /** Allocates a file number for a temporary file. */
  newTemporaryFile(): number {
    return FIRST_TEMPORARY + (this.temporaryFiles++ % FIRST_TEMPORARY);
  }

  /** Writes a page (pwrite), which makes it dirty in the page cache. */
  write(page: Page): void {
    const { pages } = this;
    pages.write(page, this.sim.now);
    if (this.onWrite !== null) this.onWrite();
    if (pages.dirty.count > DIRTY_BACKGROUND_RATIO * pages.capacity) this.wanted.fire();
  }

  /** Whether writers are throttled: `while (cache.throttlesWriters) yield cache.waitForRoom();` */
  get throttlesWriters(): boolean {
    return this.made?.throttlesWriters ?? false;
  }

  waitForRoom(): undefined {
    this.wanted.fire();
    this.room.wait();
  }

  /**
   * Fsyncs a relation's file: writes its dirty pages, waits for writes in flight
   * (filemap_write_and_wait_range), then flushes the device.
   */
  *fsync(file: number) {
    const { pages } = this.pages.fsync(file);
    yield* this.writeBack(pages);
    const written = this.underWay.get(file) ?? 0;
    if (written > this.sim.now) yield this.sim.holdUntil(written);
    yield this.sim.holdUntil(this.store.sync());
  }

  /** Starts writing back `pages` (sync_file_range). Returns the time the last write completes. */
  startWriteBack(pages: readonly Page[]): Nanoseconds {
    let done = this.sim.now;
    for (const request of this.requestsOf(this.pages.startWriteBack(pages).pages)) {
      done = Math.max(done, this.submit(request));
    }
    return done;
  }

  private submit({ file, pages }: Request): Nanoseconds {
    if (this.diskWrite > 0) this.host.cpu.occupyAny(requestCost(this.diskWrite, pages));
    const done = this.store.write(pageOf(file, 0), pages);
    if (done > (this.underWay.get(file) ?? 0)) this.underWay.set(file, done);
    return done;
  }

  private *writeBack(pages: WriteBack['pages']) {
    const { queueDepth } = this.host.disk.spec;
    let underWay = 0;
    let done = 0;
    const requests = this.requestsOf(pages);
    this.onWriteBack?.(requests);
    for (const request of requests) {
      done = Math.max(done, this.submit(request));
      if (++underWay < queueDepth) continue;
      yield this.sim.holdUntil(done);
      underWay = 0;
    }
    if (underWay > 0) yield this.sim.holdUntil(done);
  }

  private *flusher(): Process {
    for (let sleep = this.firstFlushAt; ; sleep = WRITEBACK_INTERVAL) {
      yield this.wanted.wait(this.sim.now + sleep);
      if (this.made && this.made.dirty.count > 0) {
        yield* this.writeBack(this.made.flush(this.sim.now).pages);
      }
      for (const [file, done] of this.underWay) {
        if (done <= this.sim.now) this.underWay.delete(file);
      }
      this.room.fire();
    }
  }

  /** Groups adjacent pages into requests of at most `REQUEST_PAGES`. */
  private requestsOf(pages: readonly Page[]): Request[] {
    const requests: Request[] = [];
    for (let i = 0, length = 0; i < pages.length; i++) {
      length++;
      if (pages[i + 1] === pages[i]! + 1 && length < REQUEST_PAGES) continue;
      const request = { file: fileOf(pages[i]!), pages: length };
      for (let times = this.oneOf; times > 0; times--) requests.push(request);
      length = 0;
    }
    return requests;
  }
}
