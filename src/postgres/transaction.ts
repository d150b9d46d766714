/**
 * The transaction of one backend: whether it has an id, and how it ends (xact.c:
 * AssignTransactionId, CommitTransaction, AbortTransaction).
 *
 * COMMIT has three parts, between which the process may have to yield: the commit record and its
 * flush, the wait for synchronous standbys, and only then the end for everybody else: out of the
 * running set, locks released.
 */
import { Interrupt, type Nanoseconds } from '../kernel/index.ts';
import type { LockManager } from './locking/lock-manager.ts';
import type { LockOwner } from './locking/lock-table.ts';
import { heldLocks, releaseSince } from './locking/savepoint-locks.ts';
import type { Lsn } from './lsn.ts';
import type { ProcSession } from './procarray/session.ts';
import { Authors } from './procarray/subtrans.ts';
import { ASSIGNMENT_BYTES } from './record-sizes.ts';
import { RecoveryConflict } from './recovery-conflict.ts';
import type { SerializableTransaction } from './serializable/conflicts.ts';
import type { Server } from './server.ts';
import { SessionSettings, type SessionValues } from './session-settings.ts';
import {
  type CommitRecord,
  ERRORS,
  type ErrorResponse,
  type Statement,
  type TransactionSettings,
} from './statement.ts';
import { type Marks, Subtransactions, type Undo } from './subtransactions.ts';
import { SessionTimeouts } from './timeouts.ts';
import { noteEnd, noteLocked, noteUnlocked } from './transaction-notes.ts';
import { CPU, SYNC_REP, WAL_SYNC, WAL_WRITE_LOCK, type WaitState } from './waits.ts';
import { ABORTED, COMMITTED, SUBXIDS } from './wal/contents.ts';

export class Transaction {
  /** It has changed something, so its end is a commit record and a place in the running set. */
  hasXid = false;
  /** Whose it is, by the session's number over all groups; -1: nobody's who is recorded. */
  session = -1;
  /** Between BEGIN and its end. */
  inBlock = false;
  /** Its commit record is in the log: whatever happens to its process now, it has committed. */
  hasCommitted = false;
  /** What is known of it beyond its snapshot under SERIALIZABLE, once it has one. */
  serializable: SerializableTransaction | null = null;
  /** An error has ended it; what follows in its block is refused. */
  isAborted = false;
  /** When its block began; -1 outside of one. */
  began: Nanoseconds = -1;
  /** What may not be interrupted: page reads, insertions, what follows a commit record. */
  critical = false;
  /** The server wants the process to end. */
  terminating = false;
  readonly settings: SessionSettings;
  /** The server's timeouts, or the session's own once it has SET one. */
  timeouts: SessionTimeouts;
  /** The values that `timeouts` and the lock timeout were last derived from. */
  private applied: SessionValues;
  /** It has executed NOTIFY, which takes effect at commit. */
  notifies = false;
  /** A query has run since BEGIN, so its isolation level and READ ONLY are fixed. */
  private hasQueried = false;
  /** When the statement came that is being executed. */
  private statementAt: Nanoseconds = 0;
  readonly subtransactions = new Subtransactions();
  /** On a standby: whether replay wants it to end. */
  readonly conflict = new RecoveryConflict();
  /** On a standby: the buffers at which its scans stand, those of cursors among them. */
  readonly pins: number[] = [];
  private commitLsn: Lsn = 0;
  /** It waits for a record of two-phase commit, and not for its own. */
  private twoPhase: { readonly isCommit: boolean; readonly over: () => void } | null = null;
  /** Somebody wants its statement to end. */
  private isCancelled = false;
  /** Where it waits for standbys, as the kernel knows it. */
  private waiting = { process: -1, ticket: 0 };
  /** Relations whose locks are in WAL. */
  private readonly loggedLocks: number[] = [];
  private readonly server: Server;
  private readonly proc: ProcSession;
  private readonly locks: LockManager;
  private readonly owner: LockOwner;
  private readonly wait: WaitState;

  constructor(server: Server, proc: ProcSession, owner: LockOwner, wait: WaitState) {
    this.server = server;
    this.proc = proc;
    this.locks = server.locks;
    this.owner = owner;
    this.wait = wait;
    this.settings = new SessionSettings(server.settings);
    this.timeouts = server.timeouts;
    this.applied = this.settings.now;
  }

  /** transaction_read_only. A default that is SET in a block applies from the next transaction. */
  get isReadOnly(): boolean {
    const { now, atStart } = this.settings;
    const own = now.readOnly ?? atStart.defaultReadOnly;
    return own ?? this.server.settings.default_transaction_read_only;
  }

  /** What now() is. */
  get startedAt(): Nanoseconds {
    return this.began >= 0 ? this.began : this.statementAt;
  }

  /** A statement of a session has come: from now on its time counts. */
  statementComes(session: number): void {
    const { context } = this.server;
    const { timeouts } = this;
    const { statementTimeout } = this.settings.now;
    this.session = session;
    this.isCancelled = this.wait.buffers.areExhausted = false;
    if (!this.inBlock) this.conflict.clear();
    this.statementAt = context.sim.now;
    this.owner.cancelAt = timeouts.cancelAt(this.statementAt, statementTimeout, this.began);
    if (this.conflict.isPending) this.owner.cancelAt = this.statementAt;
  }

  /** The client will be told. */
  reported(error: ErrorResponse): void {
    if (error === this.conflict.error(this.subtransactions.isOpen)) {
      this.conflict.report(this.server, error);
    }
  }

  /** Why the statement is not to go on at this instant; null: it is not. */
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
   * SIGINT: the statement ends where Postgres next checks for interrupts. A commit that waits for
   * standbys stands and waits no longer, nor does one that has yet to come to that.
   */
  cancel(): void {
    const { owner, waiting } = this;
    const { sim } = this.server.context;
    this.isCancelled = true;
    owner.cancelAt = sim.now;
    if (owner.waitLock !== null) sim.wakeAt(owner.process, owner.ticket, sim.now);
    else sim.wake(waiting.process, waiting.ticket);
  }

  /** A query takes a snapshot; the first one begins a serializable transaction. */
  takesSnapshot(isNew: boolean): void {
    const { context, index } = this.server;
    this.hasQueried = true;
    if (isNew) context.events.rows.snapshot.emit(index, this.session);
    if (this.serializable !== null || !this.proc.isSerializable) return;
    this.serializable = this.server.predicateLocks.begin();
  }

  /** Before its commit record. True: others depend on it so that it has to fail. */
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

  /** The newest id of its subtransactions; 0: none has one. */
  get lastSubxid(): number {
    return this.proc.entry.lastSubxid;
  }

  /** BEGIN; within a block it is a warning. */
  begin(): void {
    if (this.inBlock) return;
    this.inBlock = true;
    this.hasQueried = false;
    this.began = this.server.context.sim.now;
  }

  /** SET; LOCAL and TRANSACTION up to the end of the block, without one they are a warning. */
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

  /** What is no commit waits for a flush at most (syncrep.c: SyncRepWaitForLSN). */
  private get level(): string {
    const { synchronousCommit } = this.settings.now;
    const isCapped = synchronousCommit === 'remote_apply' && this.twoPhase?.isCommit === false;
    return isCapped ? 'on' : synchronousCommit;
  }

  /** The first change of a transaction, and of a subtransaction, gives it an id. */
  assignXid(): void {
    if (!this.hasXid) this.assignTopXid();
    if (this.subtransactions.wantsXid) this.assignSubxids();
  }

  private assignTopXid(): void {
    this.hasXid = true;
    this.proc.assignXid();
    this.server.activeTransactions++;
    this.locks.assignTransactionId(this.owner);
    this.server.storage.database.nextXid = this.xid + 1;
    this.server.autovacuum.xidAssigned(this.xid);
  }

  private assignSubxids(): void {
    const { server, proc, subtransactions } = this;
    const { ids, records } = subtransactions.assignXids();
    proc.assignSubxids(ids);
    const { database } = server.storage;
    database.nextXid = proc.entry.lastSubxid + 1;
    database.authors ??= new Authors();
    if (server.settings.wal_level === 'minimal') return; // there are no standbys to be told
    for (let xid = server.procArray.array.nextXid - ids; xid <= proc.entry.lastSubxid; xid++) {
      server.wal.note(ABORTED, xid);
    }
    for (let i = 0; i < records; i++) {
      server.wal.insert(ASSIGNMENT_BYTES, 'Transaction/ASSIGNMENT');
      server.wal.note(SUBXIDS, proc.entry.lastSubxid);
    }
  }

  /** After something that nothing may interrupt. */
  endCritical(): void {
    this.critical = false;
    if (this.terminating) throw new Interrupt('shutdown');
  }

  /** PREPARE TRANSACTION: it goes on without its session, which waits for the record. */
  handOver(lsn: Lsn): number[] {
    this.hasXid = false;
    this.serializable = null;
    this.server.activeTransactions--;
    this.subtransactions.clear();
    this.awaits(lsn, false);
    return this.loggedLocks.splice(0);
  }

  /** A record of two-phase commit is in WAL, to be flushed and replicated; `over` comes then. */
  awaits(lsn: Lsn, isCommit: boolean, over: () => void = () => {}): void {
    this.twoPhase = { isCommit, over };
    this.commitLsn = lsn;
  }

  /** COMMIT, part one: the record. True: the process has to yield until it is flushed. */
  flushes(commit: CommitRecord | null): boolean {
    const { server, level } = this;
    if (this.twoPhase !== null) return this.flushesTo(this.commitLsn);
    this.critical = true;
    const lsn = server.wal.insertCommit(this.subtransactions.committedIds);
    if (level === 'remote_apply') server.wal.applyFeedbackLsn = lsn;
    this.commitLsn = lsn;
    noteEnd(server, COMMITTED, this.xid, this.loggedLocks);
    this.hasCommitted = true;
    if (commit) {
      commit.branch = server.wal.branch;
      commit.lsn = lsn;
    }
    const { events } = server.context;
    events.committed.emit(server.index, server.wal.branch.index, lsn);
    events.rows.recorded.emit(server.index, this.xid, server.wal.branch.index, lsn);
    if (level === 'off') {
      server.wal.commitAsynchronously(lsn);
      server.storage.unflushedCommits.add(this.xid, lsn);
      return false;
    }
    return this.flushesTo(lsn);
  }

  private flushesTo(lsn: Lsn): boolean {
    const { wal } = this.server;
    this.critical = true;
    this.wait.now(wal.requestFlush(lsn, this.wait) ? WAL_SYNC : WAL_WRITE_LOCK);
    return wal.flushed.below(lsn);
  }

  /** Part two: standbys that have to confirm. True: the process has to yield. */
  replicates(): boolean {
    const { synchronousReplication: standbys, context } = this.server;
    this.endCritical();
    this.wait.now(SYNC_REP);
    if (this.isCancelled || !standbys.below(this.level, this.commitLsn)) return false;
    this.waiting = { process: context.sim.running, ticket: context.sim.park() };
    return true;
  }

  /** Whether as many standbys have the commit as its level asks for. */
  get isReplicated(): boolean {
    return this.server.synchronousReplication.reached(this.level, this.commitLsn);
  }

  /** Who was cancelled before the standbys had confirmed is told so with a warning. */
  confirmed(commit: CommitRecord | null): void {
    if (commit) commit.unreplicated = !this.isReplicated;
    this.wait.now(CPU);
  }

  /** ProcArrayLock is taken: the wait for it is not interrupted. */
  *leaveRunning() {
    this.critical = true;
    yield* this.proc.waitToEnd();
    this.endCritical();
  }

  /** It is over: what has not been committed by now rolls back. */
  end(): void {
    if (this.hasXid && !this.hasCommitted) {
      this.logAborts(this.subtransactions.rollBack());
      noteEnd(this.server, ABORTED, this.xid, this.loggedLocks);
    }
    this.twoPhase?.over();
    this.twoPhase = null;
    this.proc.abort();
    if (this.serializable !== null) this.endSerializable(this.serializable);
    if (this.hasXid) this.server.activeTransactions--;
    this.locks.releaseAll(this.owner, this.hasCommitted);
    this.subtransactions.clear();
    this.conflict.clear();
    this.hasXid = this.inBlock = this.isAborted = this.hasCommitted = this.notifies = false;
    this.settings.end();
    this.applyTimeouts();
    this.applyDefaultIsolation();
    this.began = -1;
  }

  private endSerializable(own: SerializableTransaction): void {
    const { isAborted, hasXid, hasCommitted } = this;
    this.server.predicateLocks.end(own, hasCommitted || (!hasXid && !isAborted), hasXid);
    this.serializable = null;
  }

  /** Begins a subtransaction. */
  defineSavepoint(name: string, made: Pick<Marks, 'changes' | 'defined' | 'cursors'>): void {
    const { subtransactions, owner } = this;
    const rowLocks = owner.rows.length;
    const loggedLocks = this.loggedLocks.length;
    const session = { settings: this.settings.mark(), notifies: this.notifies };
    const marks = { ...made, ...session, rowLocks, loggedLocks, locks: heldLocks(owner) };
    subtransactions.define(name, marks);
  }

  /** SAVEPOINT, RELEASE, ROLLBACK TO: what has to be undone, or an error. */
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

  /** Its locks and its records say that a part of it is undone; its changes are others' concern. */
  undo({ marks, aborted }: Undo): void {
    this.logAborts(aborted, false);
    if (marks.settings) this.settings.rollBackTo(marks.settings);
    this.applyTimeouts();
    this.notifies = marks.notifies ?? false;
    this.locks.releaseRows(this.owner, marks.rowLocks);
    releaseSince(this.locks, this.owner, marks.locks);
    noteUnlocked(this.server, this.loggedLocks, marks.loggedLocks);
  }

  /** It has an AccessExclusiveLock; who had it before tells standbys nothing (LockAcquire). */
  logLock(relation: number): void {
    const { server, loggedLocks } = this;
    if (server.settings.wal_level === 'minimal' || loggedLocks.includes(relation)) return;
    this.assignXid();
    noteLocked(server, this.xid, relation);
    loggedLocks.push(relation);
  }

  private logAborts(subtransactions: readonly number[], isOver = true): void {
    for (const released of subtransactions) this.server.wal.insertAbort(released, isOver);
  }

  /** Whether its commit record is in so much of the log. */
  isCommittedIn(lsn: Lsn): boolean {
    return this.hasCommitted && this.commitLsn <= lsn;
  }

  /** An error has ended it; its block goes on to its own end. */
  remainAborted(began: Nanoseconds): void {
    this.inBlock = this.isAborted = true;
    this.began = began;
  }
}
