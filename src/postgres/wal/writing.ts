/**
 * Writes and flushes WAL under WALWriteLock (xlog.c:XLogWrite).
 *
 * A committing backend needs WAL on disk up to its commit record. In Postgres, the first waiter
 * takes WALWriteLock, writes and fsyncs everything inserted so far, and wakes the rest
 * (xlog.c:XLogFlush). A batch is every commit inserted before the leader took the lock, so group
 * commit needs no setting. Here one process acts for all leaders, which costs each waiting backend
 * a single wake-up.
 *
 * The model covers: the lock, held through write and fsync; commit_delay and commit_siblings; the
 * fsync at the end of each segment and the creation of the next file; whole-page writes, which
 * rewrite the last page with each flush; full wal_buffers, where an inserter writes out the pages
 * it needs to reuse; open_sync and open_datasync, which make each write durable; and fsync = off,
 * where the kernel makes WAL durable later (`kernel-write-back.ts`).
 *
 * A flush first costs the leader's system calls (`costs.flush`), without queueing because the
 * leader already has a core. Then comes the disk's `fsync` latency distribution, during which
 * kernel threads use some CPU (`costs.flushInKernel`). Data beyond one page is transferred at the
 * disk's throughput. On release, the leader wakes every waiter with one system call each, including
 * those whose records were not covered (lwlock.c: LWLockWakeup, LW_WAIT_UNTIL_FREE). The last to
 * arrive is first in that queue and leads next; the others sleep again.
 *
 * Left out: the file timestamps that `wal_sync_method = fsync` also writes (it is treated as
 * fdatasync), splitting a write where the buffer ring wraps, and waiting for insertions to finish.
 */

import { BACKEND, STAND_IN } from '../../hardware/cores/cores.ts';
import type { Host } from '../../hardware/host.ts';
import { type Nanoseconds, type Process, type ProcessGroup, Signal } from '../../kernel/index.ts';
import type { StorageBackend } from '../../storage/backend.ts';
import type { ServerContext } from '../context.ts';
import type { Costs } from '../costs.ts';
import type { PostgresSettings } from '../guc/settings.ts';
import { type Lsn, WAL_PAGE_BYTES } from '../lsn.ts';
import { CPU, WAL_SYNC, WAL_WRITE, WAL_WRITE_LOCK, type WaitState } from '../waits.ts';
import type { WalArchive } from './archive.ts';
import { KernelWriteBack } from './kernel-write-back.ts';
import { walBufferPages } from './retention.ts';
import type { WalSegments } from './segments.ts';
import type { Wal } from './wal.ts';

export interface WalOwner {
  readonly index: number;
  readonly host: Host;
  readonly group: ProcessGroup;
  readonly settings: PostgresSettings;
  readonly costs: Costs;
  readonly backend: StorageBackend;
  /** Transactions in progress, for commit_siblings. */
  readonly activeTransactions: number;
  /** The archive for completed segments; null for none. */
  readonly archive: WalArchive | null;
  /** A PANIC: the server crashes at this instant. */
  panic(reason: string): void;
  /** Another server has taken over the log: this one crashes and does not restart. */
  fenced(reason: string): void;
}

/** The wal_sync_method values that make the write itself synchronous. */
const SYNCHRONOUS_WRITES: readonly string[] = ['open_sync', 'open_datasync'];

export class WalWriting {
  /** The end of the last completed write (LogwrtResult.Write). */
  written: Lsn;
  /** Times that an inserter had to write out a page itself: pg_stat_wal's wal_buffers_full. */
  buffersFull = 0;
  /** Each write is durable when it returns. */
  private readonly writesAreSynchronous: boolean;
  /** The kernel's write-back with fsync = off; otherwise null. */
  private readonly kernel: KernelWriteBack | null;
  /** The flush LSNs requested by backends and by the walwriter. */
  requested: Lsn;
  private background: Lsn;
  /** The backend with the highest request, which leads next. Null once its WAL is flushed. */
  private last: WaitState | null = null;
  /** WALWriteLock is held. */
  private held = false;
  /** The lock has been taken for a flush since the last handover. */
  private isLed = false;
  private work: Signal;
  private released: Signal;
  /** The end of the segment whose file is open. */
  private openEnd: Lsn;
  /** The insert limit of the WAL buffers. Beyond it, unwritten pages would be overwritten. */
  private roomEnd: Lsn;
  protected readonly bufferBytes: number;
  protected owedTime: Nanoseconds = 0;
  protected readonly wal: Wal;
  protected readonly segments: WalSegments;
  protected readonly owner: WalOwner;
  private readonly context: ServerContext;

  constructor(context: ServerContext, owner: WalOwner, wal: Wal, segments: WalSegments) {
    const { settings } = owner;
    this.context = context;
    this.owner = owner;
    this.wal = wal;
    this.segments = segments;
    this.writesAreSynchronous =
      settings.fsync && SYNCHRONOUS_WRITES.includes(settings.wal_sync_method);
    this.kernel = settings.fsync ? null : new KernelWriteBack(wal.insertLsn, wal.segmentBytes);
    this.bufferBytes = walBufferPages(settings) * WAL_PAGE_BYTES;
    this.work = new Signal(context.sim);
    this.released = new Signal(context.sim);
    this.requested = this.background = this.written = this.roomEnd = this.openEnd = 0;
    this.beginAt(wal.insertLsn);
  }

  /** Resets to empty buffers with WAL written up to `lsn`: at startup, promotion or rewind. */
  beginAt(lsn: Lsn): void {
    this.requested = this.background = lsn;
    this.openEnd = (this.wal.segmentOf(lsn) + 1) * this.wal.segmentBytes;
    // At a segment boundary, the next write opens the file.
    if (lsn % this.wal.segmentBytes === 0) this.openEnd = lsn;
    this.published(lsn);
    this.work = new Signal(this.context.sim);
    this.released = new Signal(this.context.sim);
    this.held = false;
    this.last = null;
  }

  /** Requests a flush up to `lsn`. Returns true if the caller leads the flush. */
  request(lsn: Lsn, wait: WaitState | null = null): boolean {
    if (lsn > this.requested) {
      this.requested = lsn;
      this.last = wait;
    }
    return this.lead();
  }

  /** Requests a flush up to `lsn` for the walwriter. */
  requestBackground(lsn: Lsn): void {
    this.background = lsn;
    this.lead();
  }

  private lead(): boolean {
    if (this.held) return false;
    this.held = this.isLed = true;
    this.work.fire();
    return true;
  }

  /** Whether the last insertion overran the WAL buffers or owes CPU time for compression. */
  mustWait(): boolean {
    return this.wal.insertLsn > this.roomEnd || this.owedTime > 0;
  }

  /** Adds CPU time that the inserting backend must spend in `makeRoom`. */
  owe(time: Nanoseconds): void {
    this.owedTime += time;
  }

  /** The end of the WAL that would survive a power failure. */
  get onDisk(): Lsn {
    const { written, flushed } = this.wal;
    if (this.kernel) return this.kernel.onDisk(this.context.sim.now);
    const onDisk = this.writesAreSynchronous ? Math.min(this.written, written) : 0;
    return Math.max(flushed.value, onDisk);
  }

  /** Declares all WAL up to `lsn` durable, for copied files or a new timeline. */
  madeDurable(lsn: Lsn): void {
    this.kernel?.beginAt(lsn);
  }

  /** Records that WAL up to `lsn` has been written to the operating system. */
  markWritten(lsn: Lsn): void {
    if (lsn <= this.wal.written) return;
    this.wal.written = lsn;
    this.kernel?.write(lsn, this.context.sim.now, this.owner.host.machine.bootedAt);
  }

  /** Skips WAL that needs no buffers: padding after a segment switch, or received WAL. */
  skipTo(lsn: Lsn): void {
    if (lsn > this.roomEnd) this.roomEnd = lsn;
  }

  /** xlog.c:AdvanceXLInsertBuffer: an inserter waits for the lock, or writes old pages itself. */
  *makeRoom(wait: WaitState | null): Generator<undefined, void, undefined> {
    const end = this.wal.insertLsn;
    const owed = Math.round(this.owedTime);
    this.owedTime = 0;
    if (owed > 0) yield this.owner.host.cpu.serve(owed, this.owner.group);
    while (end > this.roomEnd) {
      if (this.held) {
        wait?.now(WAL_WRITE_LOCK);
        yield this.released.wait();
      } else {
        wait?.now(WAL_WRITE);
        this.held = true;
        yield* this.writeForRoom(end);
        this.release();
      }
    }
    wait?.now(CPU);
  }

  /** Writes up to a position, and makes durable only the segments that it completes. */
  *write(upTo: Lsn): Generator<undefined, void, undefined> {
    while (this.held) yield this.released.wait();
    this.held = true;
    yield* this.writeHeld(Math.min(upTo, this.roomEnd));
    this.release();
  }

  /** Writes out the pages whose buffers an insertion up to `end` needs, at most all of them. */
  private *writeForRoom(end: Lsn): Generator<undefined, void, undefined> {
    const needed = wholePages(end - 1) + WAL_PAGE_BYTES - this.bufferBytes;
    const to = Math.min(needed, this.roomEnd);
    this.buffersFull += (to - wholePages(this.written)) / WAL_PAGE_BYTES;
    yield* this.writeHeld(to);
  }

  private *writeHeld(upTo: Lsn): Generator<undefined, void, undefined> {
    const { host, costs } = this.owner;
    if (upTo <= this.written) return;
    if (upTo >= this.openEnd) yield* this.finishSegments(upTo);
    const bytes = wholePages(upTo + WAL_PAGE_BYTES - 1) - wholePages(this.written);
    this.markWritten(upTo);
    if (this.writesAreSynchronous) yield host.disk.fsync(bytes);
    else {
      const pages = bytes / WAL_PAGE_BYTES;
      yield host.cpu.serve(pages * (costs.walWrite + costs.walPageWrite), this.owner.group);
    }
    this.published(upTo);
  }

  private release(): void {
    this.held = false;
    if (this.isWanted()) this.lead();
    this.released.fire();
  }

  private isWanted(): boolean {
    const flushed = this.wal.flushed.value;
    return this.requested > flushed || this.background > flushed;
  }

  /** The process that performs each leader's flush in turn. */
  *flusher(): Process {
    const { sim } = this.context;
    const { settings } = this.owner;
    const { commit_delay: delay, commit_siblings: enough, fsync } = settings;
    for (;;) {
      if (!this.isWanted()) {
        this.held = false;
        this.released.fire();
        yield this.work.wait();
        continue;
      }
      this.held = true;
      const forBackends = this.requested > this.wal.flushed.value;
      const siblings = this.owner.activeTransactions - 1;
      if (forBackends && delay > 0 && fsync && siblings >= enough) {
        const leader = this.last?.is(WAL_SYNC) ? this.last : null;
        leader?.now(CPU); // this sleep has no wait event up to version 18
        yield sim.hold(delay);
        leader?.now(WAL_SYNC);
      }
      const upTo = forBackends ? this.wal.insertLsn : this.background;
      while (upTo > this.roomEnd) yield* this.writeForRoom(upTo); // on behalf of inserters
      if (upTo >= this.openEnd) yield* this.finishSegments(upTo);
      if (upTo > this.wal.flushed.value) {
        if (this.beginSync(upTo)) {
          yield;
          if (this.owner.host.cpu.isOwnTaken) yield* this.turnBetween();
          yield this.owner.host.cpu.serve(this.owner.costs.sleep, this.owner.group, 0, BACKEND);
        }
        if (this.owner.host.disk.isDetached) yield this.fail();
        this.synced(upTo);
        if (this.handsOver()) {
          yield;
          if (!this.held) this.last?.now(WAL_SYNC);
          else if (!this.isLed) yield this.work.wait(); // an inserter was faster
        }
      } else if (this.requested > this.wal.insertLsn) {
        throw new Error('a WAL flush was requested beyond the end of WAL'); // it would never end
      }
      this.released.fire();
    }
  }

  /**
   * An fdatasync sleeps twice, for the write and for the drive's cache flush, and needs a core in
   * between. On an idle core that time is already part of the disk's latency distribution.
   */
  private *turnBetween(): Generator<undefined, void, undefined> {
    yield this.owner.host.cpu.serve(0);
    yield this.context.sim.hold(1);
  }

  /** Completes segments, each made durable at once, and opens the one in which the rest goes. */
  private *finishSegments(upTo: Lsn): Generator<undefined, void, undefined> {
    for (;;) {
      const end = this.openEnd;
      if (end > this.wal.flushed.value) {
        if (this.beginSync(end)) yield;
        if (this.owner.host.disk.isDetached) yield this.fail();
        this.synced(end);
      }
      if (upTo <= end) return;
      yield* this.open(this.wal.segmentOf(end));
      if (upTo < this.openEnd) return;
    }
  }

  /** Opens a segment's file: a recycled one, or a new one filled with zeros (XLogFileInit). */
  private *open(segment: number): Generator<undefined, void, undefined> {
    const { host, settings } = this.owner;
    if (segment > this.segments.last) {
      if (!this.segments.create()) {
        const [did, why] = this.segments.areUnlinked
          ? ['create', 'No such file or directory']
          : ['write to', 'No space left on device'];
        this.owner.panic(`could not ${did} file "pg_wal/xlogtemp": ${why}`);
        yield;
      }
      if (settings.wal_init_zero) {
        if (settings.fsync) yield host.disk.fsync(this.wal.segmentBytes);
        else host.disk.submit('write', this.wal.segmentBytes);
      }
    }
    this.openEnd = (segment + 1) * this.wal.segmentBytes;
  }

  /** Writes up to a position and begins to make it durable; true if that takes time. */
  private beginSync(upTo: Lsn): boolean {
    const { host, settings, costs } = this.owner;
    const { wal } = this;
    const from = this.writesAreSynchronous ? this.written : wal.flushed.value;
    const bytes = wholePages(upTo + WAL_PAGE_BYTES - 1) - wholePages(from);
    this.markWritten(upTo);
    // Pages that an inserter or the walwriter has already written are not copied again.
    const further = wholePages(upTo - 1) - wholePages(this.written);
    const pagesCost = further > 0 ? (further / WAL_PAGE_BYTES) * costs.walPageWrite : 0;
    const calls = Math.round(costs.flush + pagesCost);
    if (settings.fsync) this.context.sim.holdUntil(submitSync(this.owner, upTo, bytes, calls));
    else host.cpu.occupy(calls);
    return settings.fsync;
  }

  /** PANICs, because the disk's state after a failed fsync is unknown (data_sync_retry). */
  private fail(): undefined {
    const file = `pg_wal/${this.wal.segmentOf(this.written)}`;
    this.owner.panic(`could not fdatasync file "${file}": Input/output error`);
  }

  private synced(upTo: Lsn): void {
    const { flushed } = this.wal;
    const sleeping = flushed.waiters - 1; // the leader does not sleep
    this.wal.flushes++;
    if (this.requested <= upTo) this.last = null; // stop updating its wait state
    this.published(upTo);
    this.wal.advanceFlushed(upTo);
    if (sleeping <= 0) return;
    const { host, costs } = this.owner;
    host.cpu.occupyAny(sleeping * costs.wake + flushed.waiters * costs.sleep);
  }

  /**
   * Releases the lock. The first woken waiter leads next once it gets a core, unless a backend that
   * is already running takes the lock first. Returns true if the handover takes time.
   */
  private handsOver(): boolean {
    const { host, group, costs } = this.owner;
    if (this.wal.flushed.waiters === 0) return false;
    this.held = this.isLed = false;
    this.released.fire();
    this.work.wait();
    host.cpu.serve(costs.wake + costs.sleep, group, 0, STAND_IN);
    return true;
  }

  private published(upTo: Lsn): void {
    this.written = upTo;
    const room = wholePages(upTo) + this.bufferBytes;
    this.roomEnd = room;
  }
}

/** Charges an fsync's system calls and submits it to the disk. Returns its completion time. */
export function submitSync(
  { host, costs, backend }: Pick<WalOwner, 'host' | 'costs' | 'backend'>,
  upTo: Lsn,
  bytes: number,
  calls: Nanoseconds = costs.flush,
): Nanoseconds {
  const { wal } = backend;
  if (wal.isRemote) throw new Error('a log service has no fsync');
  host.cpu.callDevice();
  host.cpu.occupy(calls);
  if (costs.flushInKernel > 0) host.cpu.occupy(costs.flushInKernel);
  return wal.flush(upTo, bytes) + calls;
}

export function wholePages(lsn: Lsn): Lsn {
  return lsn - (lsn % WAL_PAGE_BYTES);
}
