/**
 * The state of one session's transaction: its ID, settings, savepoints and rollback (xact.c:
 * AssignTransactionId, AbortTransaction). COMMIT is in `commit.ts`.
 */

import { Interrupt, type Nanoseconds } from '../../kernel/index.ts';
import { SessionSettings, type SessionValues } from '../guc/session-settings.ts';
import type { LockManager } from '../locking/lock-manager.ts';
import type { LockOwner } from '../locking/lock-table.ts';
import type { RowId } from '../locking/row-locks.ts';
import { heldLocks, releaseSince } from '../locking/savepoint-locks.ts';
import type { Lsn } from '../lsn.ts';
import type { ProcSession } from '../procarray/session.ts';
import { Authors } from '../procarray/subtrans.ts';
import { RecoveryConflict } from '../protocol/recovery-conflict.ts';
import type { WholeKeys } from '../protocol/statement.ts';
import {
  ERRORS,
  type ErrorResponse,
  type Statement,
  type TransactionSettings,
} from '../protocol/statement.ts';
import { SessionTimeouts } from '../protocol/timeouts.ts';
import type { SerializableTransaction } from '../serializable/conflicts.ts';
import type { Server } from '../server.ts';
import type { WaitState } from '../waits.ts';
import { ABORTED, SUBXIDS } from '../wal/contents.ts';
import { ASSIGNMENT_BYTES } from '../wal/record-sizes.ts';
import { Commit } from './commit.ts';
import { noteAssigned } from './logged-xids.ts';
import { type Marks, Subtransactions, type Undo } from './subtransactions.ts';
import { noteEnd, noteLocked, noteUnlocked } from './transaction-notes.ts';
import { VisibleRows } from './visible-rows.ts';

export class Transaction {
  /** The transaction has written, so it has an ID and needs a commit record. */
  hasXid = false;
  /** It has asked for its ID and written nothing, so its commit waits for no flush or standby. */
  hasOnlyXid = false;
  /** The session's number across all client groups; -1 if it is not recorded. */
  session = -1;
  /** Set while the session runs a task for one shard. */
  wholeKeys: WholeKeys | undefined = undefined;
  /** In an apply worker, the end LSN of the publisher's transaction; otherwise 0. */
  originLsn = 0;
  /** Between BEGIN and its end. */
  inBlock = false;
  /** The commit record is in WAL, so ending the process no longer aborts the transaction. */
  hasCommitted = false;
  /** SSI state under SERIALIZABLE, from the first snapshot on; otherwise null. */
  serializable: SerializableTransaction | null = null;
  /** An error has aborted the transaction; further statements in its block are rejected. */
  isAborted = false;
  /** The start time of the block; -1 outside one. */
  began: Nanoseconds = -1;
  /** Interrupts are held off: during page reads, WAL insertion and the commit's flush. */
  critical = false;
  /** The process has received SIGTERM. */
  terminating = false;
  readonly settings: SessionSettings;
  /** The server's timeouts, or the session's own once it has SET one. */
  timeouts: SessionTimeouts;
  /** The values that `timeouts` and the lock timeout were last derived from. */
  private applied: SessionValues;
  /** The transaction has executed NOTIFY, which takes effect at commit. */
  notifies = false;
  /** The payloads of its invalidation triggers; null if none has fired. */
  notifiedRows: RowId[] | null = null;
  /** A query has run since BEGIN, so its isolation level and READ ONLY are fixed. */
  hasQueried = false;
  /** It began on a standby, so a promotion leaves it read-only (xact.c: StartTransaction). */
  private beganInRecovery = false;
  /** The subtransaction IDs whose end has yet to be noted for standbys. */
  private readonly openSubxids: number[] = [];
  /** The arrival time of the current statement. */
  private statementAt: Nanoseconds = 0;
  readonly subtransactions = new Subtransactions();
  /** On a standby: the pending recovery conflict, if any. */
  readonly conflict = new RecoveryConflict();
  readonly commit: Commit;
  readonly visible: VisibleRows;
  /** A cancel request has arrived for the current statement. */
  isCancelled = false;
  /** Relations whose locks are in WAL. */
  readonly loggedLocks: number[] = [];
  private readonly server: Server;
  private readonly proc: ProcSession;
  private readonly locks: LockManager;
  private readonly owner: LockOwner;
  private readonly wait: WaitState;
  /** Wakes a VACUUM that waits for a pin. */
  onCancel: (() => void) | null = null;

  constructor(server: Server, proc: ProcSession, owner: LockOwner, wait: WaitState) {
    this.server = server;
    this.proc = proc;
    this.locks = server.locks;
    this.owner = owner;
    this.wait = wait;
    this.commit = new Commit(this, server, proc, wait);
    this.visible = new VisibleRows(server, proc);
    this.settings = new SessionSettings(server.settings);
    this.timeouts = server.timeouts;
    this.applied = this.settings.now;
  }

  get hasWritten(): boolean {
    return this.hasXid && !this.hasOnlyXid;
  }

  /** transaction_read_only. A default that is SET in a block applies from the next transaction. */
  get isReadOnly(): boolean {
    const { now, atStart } = this.settings;
    const own = now.readOnly ?? (this.beganInRecovery || atStart.defaultReadOnly);
    return own ?? this.server.settings.default_transaction_read_only;
  }

  get isDeferrable(): boolean {
    const { now, atStart, server } = this.settings;
    return (
      now.deferrable ??
      atStart.defaultDeferrable ??
      server['default_transaction_deferrable'] === true
    );
  }

  /** transaction_isolation, as SHOW gives it. */
  get isolationName(): string {
    const { now, atStart } = this.settings;
    return now.isolationName ?? atStart.defaultIsolationName ?? this.proc.entry.isolation;
  }

  /** The value of now(). */
  get startedAt(): Nanoseconds {
    return this.began >= 0 ? this.began : this.statementAt;
  }

  /** Starts a statement and its timeouts. */
  startStatement(session: number, wholeKeys?: WholeKeys): void {
    const { context, settings } = this.server;
    if (settings !== this.settings.server) {
      this.settings.reload(settings);
      this.applyTimeouts();
    }
    const { timeouts } = this;
    const { statementTimeout } = this.settings.now;
    this.session = session;
    this.wholeKeys = wholeKeys;
    this.isCancelled = this.wait.buffers.areExhausted = false;
    if (!this.inBlock) {
      this.conflict.clear();
      this.conflict.counted = null;
      this.beganInRecovery = this.server.inRecovery;
    }
    this.statementAt = context.sim.now;
    this.owner.cancelAt = timeouts.cancelAt(this.statementAt, statementTimeout, this.began);
    if (this.conflict.isPending) this.owner.cancelAt = this.statementAt;
  }

  /** Counts a recovery conflict if `error`, about to be sent, was caused by one. */
  reported(error: ErrorResponse): void {
    if (error === this.conflict.error(this.subtransactions.isOpen)) {
      this.conflict.report(this.server, error);
    }
  }

  /** The error that cancels the statement at this instant; null if it may continue. */
  get cancellation(): ErrorResponse | null {
    if (this.wait.buffers.areExhausted) return ERRORS.noUnpinnedBuffers;
    const { context } = this.server;
    const { cancelAt } = this.owner;
    if (context.sim.now < cancelAt) return null;
    const conflict = this.conflict.error(this.subtransactions.isOpen);
    if (conflict !== null) return conflict;
    if (this.isCancelled) return ERRORS.userRequest;
    const { statementTimeout } = this.settings.now;
    return this.timeouts.cancellation(cancelAt, this.statementAt, statementTimeout, this.began);
  }

  /**
   * SIGINT: the statement ends where Postgres next checks for interrupts. A commit stays committed,
   * but stops or skips its wait for standbys.
   */
  cancel(): void {
    const { owner } = this;
    const { sim } = this.server.context;
    this.isCancelled = true;
    owner.cancelAt = sim.now;
    this.onCancel?.();
    if (owner.waitLock !== null) sim.wakeAt(owner.process, owner.ticket, sim.now);
    else this.commit.cancelStandbyWait();
  }

  /** A query takes a snapshot; the first one begins a serializable transaction. */
  takesSnapshot(isNew: boolean): void {
    const { context, index } = this.server;
    this.hasQueried = true;
    this.visible.renew();
    if (isNew) context.events.rows.snapshot.emit(index, this.session);
    if (this.serializable !== null || !this.proc.isSerializable) return;
    this.serializable = this.server.predicateLocks.begin();
  }

  /** Runs the SSI pre-commit check. Returns true on a serialization failure. */
  failsToCommit(): boolean {
    return (
      this.serializable !== null && this.server.predicateLocks.failsToCommit(this.serializable)
    );
  }

  /** Whether one snapshot serves the whole transaction (REPEATABLE READ). */
  get isRepeatable(): boolean {
    return this.proc.isRepeatable;
  }

  /** Whether its snapshot sees what another transaction has changed. */
  sees(xid: number): boolean {
    return this.proc.isVisible(xid);
  }

  get xid(): number {
    return this.proc.entry.xid;
  }

  /** The newest subtransaction ID; 0 if there is none. */
  get lastSubxid(): number {
    return this.proc.entry.lastSubxid;
  }

  /** BEGIN. Does nothing inside a block, where Postgres only warns. */
  begin(): void {
    if (this.inBlock) return;
    this.inBlock = true;
    this.hasQueried = false;
    this.began = this.server.context.sim.now;
  }

  /** SET. LOCAL and TRANSACTION last until the block ends and are ignored outside one. */
  set(settings: TransactionSettings): ErrorResponse | null {
    const { isolation, isForSession } = settings;
    if (!this.inBlock && !isForSession) return null;
    if (settings.readOnly === false) {
      if (this.server.inRecovery) return ERRORS.readWriteInRecovery;
      if (this.isReadOnly && this.hasQueried) return ERRORS.readWriteTooLate;
    }
    this.settings.set(settings);
    this.applyTimeouts();
    if (!this.inBlock) {
      this.settings.commits();
      this.applyDefaultIsolation();
    }
    if (isolation === undefined || isolation === this.proc.entry.isolation) return null;
    return !this.hasQueried && this.proc.isolate(isolation) ? null : ERRORS.isolationTooLate;
  }

  private applyTimeouts(): void {
    const { now } = this.settings;
    if (now === this.applied) return;
    this.applied = now;
    this.owner.lockTimeout = now.lockTimeout;
    this.owner.deadlockTimeout = now.deadlockTimeout;
    this.timeouts = new SessionTimeouts({
      idle_in_transaction_session_timeout: now.idleInTransactionTimeout,
      idle_session_timeout: now.idleSessionTimeout,
      transaction_timeout: now.transactionTimeout,
      statement_timeout: now.statementTimeout,
    });
  }

  private applyDefaultIsolation(): void {
    this.proc.entry.isolation =
      this.settings.now.defaultIsolation ?? this.server.procArray.isolation;
  }

  /** Assigns IDs to the transaction and its open subtransactions on their first write. */
  assignXid(): void {
    this.hasOnlyXid = false;
    if (!this.hasXid) this.assignTopXid();
    if (this.subtransactions.wantsXid) this.assignSubxids();
  }

  /** pg_current_xact_id(), which gives no ID to subtransactions. */
  requestXid(): void {
    if (this.hasXid) return;
    this.assignTopXid();
    this.hasOnlyXid = true;
  }

  private assignTopXid(): void {
    this.hasXid = true;
    this.proc.assignXid();
    this.server.activeTransactions++;
    this.locks.assignTransactionId(this.owner);
    // In a split brain, the cluster's other primary may be further ahead.
    const { database } = this.server.storage;
    if (this.xid >= database.nextXid) database.nextXid = this.xid + 1;
    this.server.autovacuum.xidAssigned(this.xid);
  }

  private assignSubxids(): void {
    const { server, proc, subtransactions } = this;
    const { ids, records } = subtransactions.assignXids(server.procArray.array.nextXid);
    proc.assignSubxids(ids);
    const { database } = server.storage;
    database.nextXid = Math.max(database.nextXid, proc.entry.lastSubxid + 1);
    database.authors ??= new Authors();
    if (server.settings.wal_level === 'minimal') return; // there can be no standbys
    for (let xid = server.procArray.array.nextXid - ids; xid <= proc.entry.lastSubxid; xid++) {
      if (database.loggedXids === null) server.wal.note(ABORTED, xid);
      else this.openSubxids.push(xid);
    }
    for (let i = 0; i < records; i++) {
      server.wal.insert(ASSIGNMENT_BYTES, 'Transaction/ASSIGNMENT');
      server.wal.note(SUBXIDS, proc.entry.lastSubxid);
    }
  }

  /** Notes that the record just inserted ends the subtransactions from `first` on. */
  noteSubxidsEnded(first = 0): void {
    const { openSubxids: open, server } = this;
    while (open.length > 0 && open.at(-1)! >= first) server.wal.note(ABORTED, open.pop()!);
  }

  /** Ends an uninterruptible section and acts on a pending SIGTERM. */
  endCritical(): void {
    this.critical = false;
    if (this.terminating) throw new Interrupt('shutdown');
  }

  /** Detaches the transaction for PREPARE TRANSACTION. Returns its logged locks. */
  handOver(lsn: Lsn): number[] {
    noteAssigned(this.server, this.server.procArray.array.nextXid - 1);
    this.noteSubxidsEnded();
    this.hasXid = false;
    this.serializable = null;
    this.server.activeTransactions--;
    this.subtransactions.clear();
    this.commit.useTwoPhaseRecord(lsn, false);
    return this.loggedLocks.splice(0);
  }

  /** Ends the transaction, rolling it back unless it has committed. */
  end(): void {
    if (this.hasXid && !this.hasCommitted) {
      this.logAborts(this.subtransactions.rollBack());
      noteEnd(this.server, ABORTED, this.xid, this.loggedLocks);
      this.noteSubxidsEnded();
    }
    this.commit.endTwoPhase();
    this.proc.abort();
    if (this.serializable !== null) this.endSerializable(this.serializable);
    if (this.hasXid) this.server.activeTransactions--;
    this.locks.releaseAll(this.owner, this.hasCommitted);
    if (this.notifiedRows !== null) this.server.notifications.end(this);
    this.subtransactions.clear();
    this.conflict.clear();
    this.hasXid = this.inBlock = this.isAborted = this.hasCommitted = this.notifies = false;
    this.hasOnlyXid = false;
    this.settings.end();
    this.applyTimeouts();
    this.applyDefaultIsolation();
    this.began = -1;
  }

  private endSerializable(own: SerializableTransaction): void {
    const { hasXid, hasCommitted } = this;
    this.server.predicateLocks.end(own, hasCommitted || (!hasXid && own.isPrepared), hasXid);
    this.serializable = null;
  }

  /** Begins a subtransaction. */
  defineSavepoint(name: string, made: Pick<Marks, 'changes' | 'defined' | 'cursors'>): void {
    const { subtransactions, owner } = this;
    owner.rowUpgrades ??= [];
    const rowLocks = owner.rows.length;
    const loggedLocks = this.loggedLocks.length;
    const writes = this.serializable
      ? this.server.predicateLocks.countWrites(this.serializable)
      : 0;
    const session = { writes, settings: this.settings.mark(), notifies: this.notifies };
    const marks = { ...made, ...session, rowLocks, loggedLocks, locks: heldLocks(owner) };
    subtransactions.define(name, marks);
  }

  /** Runs SAVEPOINT, RELEASE or ROLLBACK TO. Returns what to undo, an error, or null. */
  subtransaction(
    { verb, details }: Statement,
    made: Pick<Marks, 'changes' | 'defined' | 'cursors'>,
  ): Undo | ErrorResponse | null {
    const { subtransactions } = this;
    const name = details!.savepoint!;
    if (!this.inBlock) return ERRORS.notInBlock;
    if (verb === 'savepoint') {
      this.defineSavepoint(name, made);
      return null;
    }
    if (verb === 'release') return subtransactions.release(name) ? null : ERRORS.noSavepoint;
    const undo = subtransactions.rollBackTo(name);
    if (undo === null) return ERRORS.noSavepoint;
    this.isAborted = false;
    return undo;
  }

  /**
   * Rolls back a subtransaction's locks and settings and logs its abort. The caller undoes its row
   * changes.
   */
  undo({ marks, aborted, firstXid }: Undo): void {
    this.logAborts(aborted, false);
    if (firstXid > 0) {
      this.server.rows.noteEnd('abort', this.xid, firstXid);
      this.noteSubxidsEnded(firstXid);
    }
    if (marks.settings) this.settings.rollBackTo(marks.settings);
    this.applyTimeouts();
    this.notifies = marks.notifies ?? false;
    if (this.serializable !== null) {
      this.server.predicateLocks.undoWrites(this.serializable, marks.writes ?? 0);
    }
    this.locks.rows.undoUpgrades(this.owner, marks.locks.rowUpgrades);
    this.locks.releaseRows(this.owner, marks.rowLocks);
    releaseSince(this.locks, this.owner, marks.locks);
    noteUnlocked(this.server, this.loggedLocks, marks.loggedLocks);
  }

  /** Logs an AccessExclusiveLock for standbys, unless it was already held (LockAcquire). */
  logLock(relation: number): void {
    const { server, loggedLocks } = this;
    if (server.settings.wal_level === 'minimal' || loggedLocks.includes(relation)) return;
    this.assignXid();
    noteLocked(server, this.xid, relation);
    noteAssigned(server, this.subtransactions.currentXid || this.xid);
    loggedLocks.push(relation);
  }

  private logAborts(subtransactions: readonly number[], isOver = true): void {
    for (const released of subtransactions) this.server.wal.insertAbort(released, isOver);
  }

  /** Keeps the block open in the aborted state after an error. */
  remainAborted(began: Nanoseconds): void {
    this.inBlock = this.isAborted = true;
    this.began = began;
  }
}
