/**
 * Where a standby's startup process gets its WAL (xlogrecovery.c: WaitForWALToBecomeAvailable,
 * XLogFileReadAnyTLI, rescanLatestTimeLine; xlogarchive.c: RestoreArchivedFile).
 *
 * There are two sources. **Files**: the next segment from the archive (restore_command), or else
 * from pg_wal. **The stream** from a walreceiver. When one source is exhausted, the process
 * switches to the other. After the stream it first checks for newer timelines, and waits until
 * wal_retrieve_retry_interval has passed since the last failure. A broken stream therefore resumes
 * only after all available WAL is replayed, and a standby can fetch segments that its upstream has
 * removed from the archive. Every call of restore_command takes time, including the five at a
 * promotion (PostgreSQL 15.18).
 *
 * Left out:
 * - A stream restarts where it ended, not at the start of that segment.
 * - WAL received beyond the point where the next timeline forked is never discarded, even if it has
 *   not been replayed.
 * - In Postgres, a promotion requested in the few milliseconds while a walreceiver starts first
 *   sleeps for wal_retrieve_retry_interval (once in 145 failovers, on busy cores).
 */
import { type Nanoseconds, Signal } from '../kernel/index.ts';
import { type Lsn, printLsn } from '../postgres/lsn.ts';
import { CPU } from '../postgres/waits.ts';
import type { WalArchive } from '../postgres/wal/archive.ts';
import { type Branch, switchPoint, writerOf } from '../postgres/wal/timeline.ts';
import type { Instance } from './instance.ts';
import {
  RECOVERY_RETRIEVE_RETRY_INTERVAL,
  RECOVERY_WAL_STREAM,
  RESTORE_COMMAND,
} from './startup-time.ts';

type Working<T = void> = Generator<undefined, T, undefined>;

/** A position in the history of a cluster. */
export interface WalPoint {
  readonly branch: Branch;
  readonly lsn: Lsn;
}

export class WalSource {
  /** Set while an operator's restore_command applies, whatever the server's settings are. */
  isRestoring = false;
  /** The end of the WAL at recovery_target_time; null to replay all WAL. */
  stopAt: WalPoint | null = null;
  /** Runs at each call of restore_command, if that command must reach a host. */
  reachArchiveHost: (() => Working) | null = null;
  /** The number of segments restored from the archive. */
  restored = 0;
  /** The recovery target timeline, as far as this server knows it. */
  target: Branch;
  /** The newest history file in pg_wal, as received from an upstream. */
  private newestHistory: Branch;
  /** False from a start until replay has used up the WAL in files. */
  private hasTriedStream = true;
  private current: 'files' | 'stream' = 'stream';
  /** Whether the archive had the segment that restore_command was last asked for. */
  private wasInArchive = false;
  /** The segment whose file is open. */
  private segment = -1;
  private failedAt: Nanoseconds = Number.NEGATIVE_INFINITY;
  /** primary_conninfo has changed while a walreceiver runs. */
  private restarts = false;
  private isEnding = false;
  private hasEnded = false;
  private readonly instance: Instance;
  /** Fires when WAL arrives, the walreceiver exits, or a restart or promotion is requested. */
  private readonly news: Signal;
  private readonly ended: Signal;

  constructor(instance: Instance) {
    const { context, wal } = instance.server;
    this.instance = instance;
    this.target = this.newestHistory = wal.branch;
    this.news = new Signal(context.sim);
    this.ended = new Signal(context.sim);
  }

  /** Resets for a server start, which tries files first. */
  begin(): void {
    this.hasTriedStream = this.wasInArchive = false;
    this.current = 'files';
    this.segment = -1;
    this.failedAt = Number.NEGATIVE_INFINITY;
    this.restarts = this.isEnding = this.hasEnded = false;
    // A restore keeps the timeline that it has found in the archive.
    if (!this.isRestoring) this.target = this.instance.server.wal.branch;
  }

  /** Takes over the timeline history of a copied data directory. */
  adopt(branch: Branch): void {
    this.newestHistory = this.target = branch;
  }

  /** Wakes the startup process. */
  notify(): void {
    this.news.fire();
  }

  /** Stores an upstream's history file in pg_wal. */
  learn(history: Branch): void {
    if (history.timeline >= this.newestHistory.timeline) this.newestHistory = history;
  }

  /** primary_conninfo has changed (StartupRequestWalReceiverRestart). */
  restart(): void {
    this.restarts = this.instance.receiver?.isRunning === true;
    this.news.fire();
  }

  /** Whether WAL after `from` is ready to replay. */
  has(from: Lsn): boolean {
    const { wal } = this.instance.server;
    if (wal.flushed.value <= from) return false;
    const segment = wal.segmentOf(from);
    if (segment === this.segment) return true;
    if (this.current !== 'stream' || !this.isStreaming || this.restarts) return false;
    this.segment = segment;
    return true;
  }

  /** Call when replay has caught up. Returns true if the caller must yield for streamed WAL. */
  waitsForStream(): boolean {
    if (this.current === 'files' || this.restarts) return false;
    if (!this.isStreaming || this.isEnding) return false;
    this.instance.receiver!.forceReply();
    this.wait.now(RECOVERY_WAL_STREAM);
    this.news.wait();
    return true;
  }

  /** Takes the next step to obtain WAL after `from` when there is no stream to wait for. */
  *fetchMore(from: Lsn): Working {
    if (this.current === 'files') yield* this.readFiles(from);
    else if (this.restarts) yield* this.changeUpstream();
    else yield* this.leaveStream();
  }

  /** Waits, for a promotion, until all available WAL is replayed, including the archive's. */
  *finish(): Working {
    this.isEnding = true;
    this.news.fire();
    while (!this.hasEnded) yield this.ended.wait();
    const { wal } = this.instance.server;
    const { branch, insertLsn } = wal;
    yield* this.restoreSegment(wal.segmentOf(insertLsn)); // the last record is read once more
    yield* this.restoreHistory(branch.timeline + 1);
    yield* this.restoreHistory(branch.timeline); // copied into the new history file
  }

  /**
   * Asks the archive at startup for the timeline's history, and for every segment from the last
   * restartpoint to the consistent point, even if pg_wal has them all.
   */
  *restoreAgain(): Working {
    const { wal } = this.instance.server;
    this.target = wal.branch;
    yield* this.rescan(wal.redoLsn);
    if (this.target.timeline > 1) yield* this.restoreHistory(this.target.timeline);
    const last = wal.segmentOf(this.instance.replay.findConsistentPoint());
    for (let segment = wal.segmentOf(wal.redoLsn); segment <= last; segment++) {
      yield* this.restoreSegment(segment, writerOf(wal.branch, (segment + 1) * wal.segmentBytes));
    }
  }

  /**
   * The end of the received WAL as a standby reports it. Like pg_last_wal_receive_lsn(), it is null
   * from a start until streaming is first requested, however much WAL is in pg_wal.
   */
  get reported(): { readonly written: Lsn; readonly flushed: Lsn } | null {
    const { wal } = this.instance.server;
    return this.hasTriedStream ? { written: wal.written, flushed: wal.flushed.value } : null;
  }

  /** The LSN at which recovery stops: `stopAt`, or where the target timeline left it earlier. */
  get stopLsn(): Lsn {
    if (this.stopAt === null) return Number.POSITIVE_INFINITY;
    const { branch, lsn } = this.stopAt;
    return Math.min(lsn, switchPoint(this.target, branch) ?? lsn);
  }

  /** For observers: whether the archive supplies the WAL, so that no stream is requested. */
  get readsArchive(): boolean {
    return this.current === 'files' && this.wasInArchive;
  }

  /** The archive that restore_command reads; null without a command. */
  private get archive(): WalArchive | null {
    const { archive, settings } = this.instance.server;
    return this.isRestoring || settings.restore_command !== '' ? archive : null;
  }

  /** The startup process's wait event state. */
  private get wait() {
    return this.instance.replay.prepare().time.wait;
  }

  private get isStreaming(): boolean {
    const { receiver } = this.instance;
    return receiver?.isRunning === true && !receiver.isWaiting;
  }

  private *readFiles(from: Lsn): Working {
    const segment = this.instance.server.wal.segmentOf(from);
    yield* this.restoreSegment(segment);
    if (this.instance.server.wal.flushed.value > from) {
      this.segment = segment;
    } else if (this.isEnding) {
      this.hasEnded = true;
      this.ended.fire();
      yield this.ended.wait(); // until the promotion kills this process
    } else {
      this.current = 'stream';
      this.hasTriedStream = true;
      this.instance.startReceiver();
    }
  }

  private *changeUpstream(): Working {
    this.restarts = false;
    this.instance.stopReceiver();
    yield* this.instance.received.flush();
    yield* this.rescan(this.instance.replay.position.value);
    this.instance.startReceiver();
  }

  private *leaveStream(): Working {
    const { context, settings } = this.instance.server;
    const { sim } = context;
    const found = yield* this.rescan(this.instance.replay.position.value);
    if (!found && !this.isEnding) {
      const next = this.failedAt + settings.wal_retrieve_retry_interval;
      this.wait.now(RECOVERY_RETRIEVE_RETRY_INTERVAL);
      if (sim.now < next) yield this.news.wait(next);
      this.wait.now(CPU);
      this.failedAt = sim.now;
    }
    this.current = 'files';
  }

  /** Looks for a newer timeline that recovery can follow. Returns whether it switched. */
  private *rescan(replayed: Lsn): Working<boolean> {
    if (this.instance.server.settings.recovery_target_timeline !== 'latest') return false;
    let newest = this.target;
    for (;;) {
      const next = newest.timeline + 1;
      const found = (yield* this.restoreHistory(next)) ?? ancestor(this.newestHistory, next);
      if (found === null) break;
      newest = found;
    }
    if (newest === this.target) return false;
    const end = switchPoint(newest, this.target);
    const [theirs, own] = [newest.timeline, this.target.timeline];
    if (end === null) {
      const system = `database system timeline ${own}`;
      this.instance.log(`new timeline ${theirs} is not a child of ${system}`);
    } else if (end < Math.max(replayed, this.instance.server.wal.insertLsn)) {
      const { settings } = this.instance.server;
      const where = `before current recovery point ${printLsn(replayed, settings)}`;
      const system = `current database system timeline ${own}`;
      this.instance.log(`new timeline ${theirs} forked off ${system} ${where}`);
    } else {
      this.target = newest;
      return true;
    }
    return false;
  }

  /** restore_command for a history file. */
  private *restoreHistory(timeline: number): Working<Branch | null> {
    const { archive } = this;
    const { context } = this.instance.server;
    if (this.reachArchiveHost) yield* this.reachArchiveHost();
    if (archive === null) return null;
    const isReachable = archive.isReachable(context.sim.now);
    this.wait.now(RESTORE_COMMAND);
    yield context.sim.hold(archive.duration(0));
    this.wait.now(CPU);
    return isReachable ? archive.historyOf(timeline) : null;
  }

  /** Runs restore_command for a segment, from the newest timeline to `oldest`, until one has it. */
  private *restoreSegment(
    segment: number,
    oldest: Branch = this.instance.server.wal.branch,
  ): Working {
    const { archive } = this;
    const { context, wal } = this.instance.server;
    for (let branch: Branch | null = this.target; branch !== null; branch = branch.parent) {
      if (branch.timeline < oldest.timeline) break;
      if (segment < wal.segmentOf(branch.forkLsn)) continue;
      if (this.reachArchiveHost) yield* this.reachArchiveHost();
      if (archive === null) continue;
      const has = archive.isReachable(context.sim.now) && archive.has(branch, segment);
      this.wasInArchive = has;
      this.wait.now(RESTORE_COMMAND);
      yield context.sim.hold(archive.duration(has ? wal.segmentBytes : 0));
      this.wait.now(CPU);
      if (has) return yield* this.install(branch, segment);
    }
  }

  /** Installs a restored segment in pg_wal (KeepFileRestoredFromArchive). */
  private *install(branch: Branch, segment: number): Working {
    const { server } = this.instance;
    const { wal, settings, host, context, index } = server;
    const end = Math.min((segment + 1) * wal.segmentBytes, this.stopLsn);
    if (end > wal.insertLsn && !wal.receive(end)) return; // no space left on device
    if (settings.fsync) yield host.disk.fsync(wal.segmentBytes);
    this.restored++;
    context.events.restored.emit(index, end);
    if (end <= wal.flushed.value) return;
    wal.branch = this.stopAt === null ? branch : writerOf(branch, end);
    context.events.standbyWritten.emit(index, end);
    wal.flushed.advance(end);
    context.events.standbyFlushed.emit(index, end);
    server.onWalFlush();
  }
}

/** The branch with this timeline ID in the history of `branch`, or null. */
function ancestor(branch: Branch, timeline: number): Branch | null {
  let b: Branch | null = branch;
  while (b !== null && b.timeline > timeline) b = b.parent;
  return b?.timeline === timeline ? b : null;
}
