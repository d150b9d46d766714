/**
 * Bulk writes from shared buffers, for the checkpointer and the bgwriter (bufmgr.c:SyncOneBuffer,
 * FlushBuffer, ScheduleBufferTagForWriteback).
 *
 * WAL is flushed up to a page's LSN before the page goes to the page cache. After
 * checkpoint_flush_after or bgwriter_flush_after, the kernel is asked to start write-back. That
 * call blocks once the device's request queue is full, which is what slows a checkpoint on a slow
 * disk.
 *
 * The pages between two write-back hints form a group, with one WAL wait and one CPU burst. A page
 * changed during that wait is written in its old state and stays dirty; in Postgres the backend
 * would have waited for its lock and then dirtied it again.
 */

import { DAEMON } from '../../hardware/cores/cores.ts';
import { PAGE_BYTES } from '../../hardware/sizes.ts';
import type { Nanoseconds, ProcessGroup } from '../../kernel/index.ts';
import type { Page } from '../buffers/page.ts';
import type { Server } from '../server.ts';
import type { PageWriter } from '../storage/owner.ts';

/** Requests that a block device's queue holds (BLKDEV_DEFAULT_RQ). */
export const DEVICE_QUEUE_REQUESTS = 128;
/** The group size without write-back hints: about a tenth of a millisecond of work. */
const GROUP_PAGES = 64;

export class PageWrites {
  /** Pages written so far. */
  written = 0;
  /** The group size in simulated pages, each of which stands for `oneOf` pages. */
  readonly groupPages: number;
  private pending: Page[] = [];
  /** When the device will be done with the last hint's requests. */
  private hintDoneAt: Nanoseconds = 0;
  private readonly server: Server;
  private readonly writer: Exclude<PageWriter, 'backend'>;
  private readonly group: ProcessGroup;
  private readonly flushAfterPages: number;
  private readonly oneOf: number;

  constructor(server: Server, writer: Exclude<PageWriter, 'backend'>, flushAfterBytes: number) {
    const { oneOf } = server.storage.cache;
    this.server = server;
    this.writer = writer;
    this.group = server.group;
    this.oneOf = oneOf;
    const hintAfter = Math.floor(flushAfterBytes / PAGE_BYTES);
    this.flushAfterPages = hintAfter > 0 ? Math.ceil(hintAfter / oneOf) : 0;
    this.groupPages = this.flushAfterPages || Math.ceil(GROUP_PAGES / oneOf);
  }

  /** Flushes WAL, then writes those of `buffers[from..to)` for which `wants` is still true. */
  *write(
    buffers: ArrayLike<number>,
    from: number,
    to: number,
    wants: (buffer: number) => boolean,
  ): Generator<undefined, void, undefined> {
    const { storage } = this.server;
    yield* storage.walBeforePages.flush(this.lastLsn(buffers, from, to, wants), null);
    while (storage.cache.throttlesWriters) yield storage.cache.waitForRoom();
    let count = 0;
    for (let i = from; i < to; i++) {
      if (!wants(buffers[i]!)) continue;
      this.pending.push(storage.handOver(buffers[i]!, this.writer));
      count++;
    }
    yield* this.spent(count);
  }

  /** Starts write-back of the pending pages (IssuePendingWritebacks). Also call it at the end. */
  *hint(): Generator<undefined, void, undefined> {
    if (this.flushAfterPages === 0) this.pending = [];
    if (this.pending.length === 0) return;
    const done = this.server.storage.cache.startWriteBack(this.pending);
    this.pending = [];
    yield* this.keepQueueShort(done);
  }

  private *spent(followed: number): Generator<undefined, void, undefined> {
    const { host, costs } = this.server;
    const pages = followed * this.oneOf;
    this.written += pages;
    const cost = Math.round(pages * costs.pageWrite);
    if (cost > 0) yield host.cpu.serve(cost, this.group, 0, DAEMON);
    if (this.pending.length >= this.flushAfterPages) yield* this.hint();
  }

  /** Blocks while the device's queue is full, until the requests of the hint before are done. */
  private *keepQueueShort(done: number): Generator<undefined, void, undefined> {
    const { host, context } = this.server;
    const before = this.hintDoneAt;
    this.hintDoneAt = done;
    if (host.disk.outstanding > DEVICE_QUEUE_REQUESTS) yield context.sim.holdUntil(before);
  }

  private lastLsn(
    buffers: ArrayLike<number>,
    from: number,
    to: number,
    wants: (buffer: number) => boolean,
  ): number {
    const { pool } = this.server.storage;
    let last = 0;
    for (let i = from; i < to; i++) {
      if (wants(buffers[i]!)) last = Math.max(last, pool.lsnOf(buffers[i]!));
    }
    return last;
  }
}
