/**
 * The process that serves one client connection, from fork to exit. It reads a statement, charges
 * its CPU time, executes it (`../executor/executor.ts`), commits (`../xact/commit.ts`) and replies.
 *
 * Models authentication round trips, errors and aborted transactions, read-only standbys,
 * termination at each point, wait events, timeouts, autocommit and cancellation.
 */
import { BACKEND } from '../../hardware/cores/cores.ts';
import type { Endpoint, Packet } from '../../hardware/tcp.ts';
import {
  Interrupt,
  type Mailbox,
  type Nanoseconds,
  type Process,
  type ProcessId,
} from '../../kernel/index.ts';
import { Cursors, isOfCursors } from '../commands/cursors.ts';
import type { LsnWait } from '../commands/wait.ts';
import { CatalogCache } from '../executor/catalog-cache.ts';
import { ColumnChecks } from '../executor/column-checks.ts';
import { beginComputation, startupCost } from '../executor/computation.ts';
import { Executor } from '../executor/executor.ts';
import { PlanCache, plannerCost, planningCost, replanned } from '../executor/plan-cache.ts';
import { reportResult } from '../executor/result-row.ts';
import { applyEffects, lockNotifyQueue } from '../executor/session-effects.ts';
import { StatementSort } from '../executor/sort.ts';
import { takesSnapshot, VISITS } from '../executor/statement-rows.ts';
import { cacheMissCost } from '../load-costs.ts';
import type { LockClient, LockKind, LockOwner } from '../locking/lock-table.ts';
import { BackendMemory } from '../memory.ts';
import { countExtraBuffers, withPlannedShare } from '../plan/fitted-counts.ts';
import type { ProcSession } from '../procarray/index.ts';
import { ProgramRunner } from '../rows/program-runner.ts';
import type { Server } from '../server.ts';
import {
  CLIENT_READ,
  CLIENT_READ_IN_TRANSACTION,
  CPU,
  LOCK_WAITS,
  type WaitState,
} from '../waits.ts';
import { ParentSearch } from '../xact/subtrans-lookups.ts';
import type { Undo } from '../xact/subtransactions.ts';
import { Transaction } from '../xact/transaction.ts';
import { authenticate } from './authentication.ts';
import { BatchReader } from './batch.ts';
import type { Delegate } from './delegate.ts';
import { IdleClient } from './idle-client.ts';
import type { ConflictReason } from './recovery-conflict.ts';
import { refusalOf } from './refusal.ts';
import { COMPLETE_IDLE as COMPLETE, type Reply, withStatus } from './replies.ts';
import { ReplySize } from './reply-size.ts';
import {
  ERRORS,
  type ErrorResponse,
  RESULT_BYTES,
  type Statement,
  type StatementDetails,
  type Verb,
  type WireMessage,
} from './statement.ts';
import { StatementMeter } from './statement-meter.ts';

/** The work that remains after the synchronous part of a statement. */
type Rest = 'nothing' | 'the rest' | 'commit';

function involvesSession({ effects, result, cursor }: StatementDetails): boolean {
  return (effects !== null || result !== null) && cursor === null;
}

export class Backend implements LockClient {
  readonly wait: WaitState;
  readonly proc: ProcSession;
  readonly memory: BackendMemory;
  process: ProcessId = -1;
  /** The answer to the statement that is being executed. */
  private answer: Reply = COMPLETE;
  /** The database that the client asked for; null means the one that holds the tables. */
  database: string | null = null;
  /** The CPU time that the network stack and TLS add to each round trip. */
  transportCost: Nanoseconds = 0;
  private started = false;
  /** The weight of the job that sent the latest statement. Steps are one-time work. */
  private jobWeight: number | null = null;
  /** The ticket that wakes the backend from pg_sleep. */
  sleepTicket = -1;
  /** The pipeline or compound command that is being executed, and its first error. */
  private batch: BatchReader | null = null;
  private batchAnswer: Reply = COMPLETE;
  /** Queries served so far. Page table size is next updated when the count reaches `mapsAt`. */
  private queries = 0;
  private mapsAt = 1;
  private readonly sort: StatementSort;
  readonly meter: StatementMeter;
  private readonly replySize: ReplySize;
  private readonly parents = new ParentSearch(this);
  private readonly plans: PlanCache;
  private readonly catalog: CatalogCache;
  private readonly columns: ColumnChecks;
  private readonly client = new IdleClient();
  readonly owner: LockOwner;
  readonly transaction: Transaction;
  readonly executor: Executor;
  readonly cursors: Cursors;
  /** Null until the first statement of a step. */
  programs: ProgramRunner | null = null;
  readonly server: Server;
  readonly endpoint: Endpoint<WireMessage>;
  private readonly inbox: Mailbox<Packet<WireMessage>>;
  private readonly delegate: Delegate | null;

  constructor(server: Server, endpoint: Endpoint<WireMessage>) {
    this.server = server;
    this.endpoint = endpoint;
    this.inbox = endpoint.inbox;
    this.owner = server.locks.enter(this);
    this.wait = server.waits.enter(CPU);
    this.proc = server.procArray.session(this.wait);
    this.memory = new BackendMemory(server.memory, (bytes) => server.backendKilled(this, bytes));
    this.transaction = new Transaction(server, this.proc, this.owner, this.wait);
    this.executor = new Executor(this);
    this.executor.routines.backend = this;
    this.plans = new PlanCache(server.context.sim.now < server.plansAreCachedUntil);
    this.catalog = new CatalogCache(server);
    this.columns = new ColumnChecks(this.executor);
    this.meter = new StatementMeter(this.executor);
    this.cursors = new Cursors(this.executor);
    this.replySize = new ReplySize(this.executor, this.cursors);
    this.sort = new StatementSort(server, this.memory);
    this.delegate = server.delegateFor?.(this) ?? null;
  }

  *run(): Process {
    const { transaction, proc, meter } = this;
    const { contention } = this.executor;
    const { host, group, costs } = this.server;
    this.started = true;
    try {
      yield host.cpu.serve(costs.backendStart, group);
      yield* proc.connect();
      if (!(yield* authenticate(this))) return;
      for (;;) {
        const batched = this.batch === null ? null : this.nextOfBatch(this.batch);
        const packet = batched === null ? this.inbox.take() : null;
        if (packet === undefined) {
          if (this.client.terminateIfDue(this)) return;
          this.wait.now(transaction.inBlock ? CLIENT_READ_IN_TRANSACTION : CLIENT_READ);
          yield this.inbox.receive(this.client.until);
          this.wait.now(CPU);
        } else if (packet?.ending || packet?.message?.type === 'terminate') return;
        else if (packet?.message?.type === 'batch') this.batch = new BatchReader(packet.message);
        else {
          const sent = batched ?? (packet!.message as Statement);
          const statement = this.withPlan(sent);
          this.client.markActive();
          meter.begin(statement);
          const jobWeight = sent.program === undefined ? (sent.jobWeight ?? null) : 0;
          if (jobWeight !== this.jobWeight) this.setJobWeight(jobWeight);
          this.replySize.begin();
          this.wait.extraEntries = 0;
          if (statement.usage !== null) this.executor.planned.account(null);
          if (statement.session !== transaction.session)
            this.server.servedSessions.add(statement.session);
          transaction.startStatement(statement.session, statement.wholeKeys);
          if (statement.program !== undefined) {
            this.programs ??= new ProgramRunner(this);
            this.programs.begin(statement);
          }
          const lost = contention.begin(statement, transaction.inBlock);
          yield host.cpu.serve(
            this.costOf(statement) + lost,
            group,
            VISITS[statement.verb],
            BACKEND,
          );
          const { cpu } = this.wait;
          if (cpu.startupLeft > 0) yield* cpu.finishStartup(this.server, transaction);
          meter.parsed();
          if (proc.mustWait()) yield* proc.waitForLock();
          if (this.parents.isPending) yield* this.parents.finish();
          const isDelegated = this.delegate?.takes(statement) === true;
          let rest = isDelegated
            ? yield* this.executeElsewhere(this.delegate!, statement)
            : this.execute(statement, sent);
          if (rest === 'the rest') {
            let error = (yield* this.finish(statement)) ?? this.columns.after(sent);
            if (cpu.computationLeft > 0)
              error ??= yield* cpu.finishComputation(this.server, transaction);
            if (this.sort.isPending) yield* this.sort.finish(this.wait);
            rest = this.executed(error, statement.verb);
          }
          const commits = rest === 'commit';
          if (contention.mustWait(transaction.hasXid, commits)) yield* contention.waitForLocks();
          meter.executed(isDelegated, this.replySize.add(statement, this.answer, isDelegated));
          let record = statement.commit;
          if (rest === 'commit' && transaction.notifies) {
            if (!transaction.hasWritten) record = null;
            rest = yield* this.queueNotifications();
          }
          if (rest === 'commit') while (transaction.commit.advance(this, record)) yield;
          if (proc.entry.executing) proc.endStatement(transaction.inBlock);
          if (statement.usage !== null) this.executor.planned.account(statement.usage);
          meter.end(this.answer.type !== 'error');
          if (statement.program !== undefined) this.programs!.end(this.answer);
          if (rest === 'commit' && this.server.losesCommitReply()) return;
          const isFatal = this.answer.type === 'error' && this.answer.fatal;
          if (this.batch === null || isFatal) this.reply(this.answer);
          else this.recordInBatch(this.batch, statement);
          if (isFatal) return;
        }
      }
    } catch (thrown) {
      if (!(thrown instanceof Interrupt)) throw thrown;
      meter.end(false);
      this.reportTermination();
    } finally {
      this.exit();
      yield host.cpu.serve(costs.backendExit, group);
    }
  }

  /** Hands a statement to the extension that runs it on other servers. */
  private *executeElsewhere(
    delegate: Delegate,
    statement: Statement,
  ): Generator<undefined, Rest, undefined> {
    const outcome = refusalOf(this, statement) ?? (yield* delegate.execute(statement));
    if (outcome === 'local') return this.execute(statement, statement);
    this.answer = COMPLETE;
    this.executor.contention.end();
    if (outcome !== null && statement.verb === 'commit') this.endTransaction();
    if (outcome !== null) this.fail(outcome);
    return 'nothing';
  }

  private reply(answer: Reply): void {
    const { inBlock, isAborted } = this.transaction;
    const status = inBlock ? (isAborted ? 'failed' : 'in block') : 'idle';
    this.endpoint.send(withStatus(answer, status), this.replySize.take());
  }

  private setJobWeight(weight: number | null): void {
    const { jobWeights } = this.server.host;
    this.jobWeight = weight;
    if (weight === null) jobWeights.delete(this);
    else jobWeights.set(this, weight);
  }

  /** Chooses a statement's plan. A statement in an aborted transaction is not planned. */
  private withPlan(sent: Statement): Statement {
    const statement = sent.planning?.replan === undefined ? sent : replanned(sent, this.server);
    const { planning, prepared } = statement;
    if (!prepared || this.transaction.isAborted) return statement;
    const costs = statement.origin?.costs;
    const hasShare = costs !== undefined && costs.plannedShare !== undefined;
    if ((planning === undefined && !hasShare) || this.delegate?.takes(statement)) return statement;
    if (hasShare) return withPlannedShare(this.server, statement, costs);
    return this.plans.choose(statement, planning!);
  }

  private finish(statement: Statement) {
    if (statement.program?.run) return this.programs!.run();
    const { details } = statement;
    if (details?.lsnWait) return this.waitForLsn(details.lsnWait);
    if (details !== null && involvesSession(details)) return this.executeWithEffects(statement);
    return (isOfCursors(statement) ? this.cursors : this.executor).finish(statement);
  }

  private *waitForLsn(wait: LsnWait): Generator<undefined, ErrorResponse | null, undefined> {
    const { status } = yield* this.server.waitForLsn!(this, wait);
    if (status === 'success') this.answer = { ...COMPLETE, replayed: wait.lsn };
    return status === 'cancelled' ? this.transaction.cancellation : null;
  }

  /** Executes a statement whose result the client reads, or that has effects on the session. */
  private *executeWithEffects(statement: Statement) {
    const { executor } = this;
    const { effects, result } = statement.details!;
    const changesBefore = executor.changes.count;
    const error = executor.begin(statement) ? null : yield* executor.finish(statement);
    if (error !== null) return error;
    if (result !== null) reportResult(executor, statement, changesBefore, result);
    return effects === null ? null : yield* applyEffects(this, effects);
  }

  /**
   * Takes the lock that a notifying transaction commits under. If it has written nothing else, its
   * commit waits for neither the disk nor standbys (xact.c: RecordTransactionCommit).
   */
  private *queueNotifications(): Generator<undefined, Rest, undefined> {
    const { transaction } = this;
    if (!transaction.hasWritten) transaction.settings.set({ synchronousCommit: 'off' });
    const error = yield* lockNotifyQueue(this);
    if (error === null) return 'commit';
    this.endTransaction();
    this.answer = error;
    return 'nothing';
  }

  /** The next statement of the batch; after the last one, sends the answer and returns null. */
  private nextOfBatch(batch: BatchReader): Statement | null {
    const statement = batch.next(this.transaction.inBlock);
    if (statement !== null) return statement;
    this.reply(this.batchAnswer);
    this.batch = null;
    this.batchAnswer = COMPLETE;
    return null;
  }

  private recordInBatch(batch: BatchReader, statement: Statement): void {
    const succeeded = this.answer.type !== 'error';
    batch.record(statement, succeeded);
    if (!succeeded && this.batchAnswer === COMPLETE) this.batchAnswer = this.answer;
  }

  /**
   * Reports termination to the client. Only warns if the commit is local but not yet replicated
   * (syncrep.c: whereToSendOutput).
   */
  private reportTermination(): void {
    const { hasCommitted, commit } = this.transaction;
    if (hasCommitted && !commit.isReplicated) this.programs?.noteTerminatedWait();
    if (hasCommitted && (!commit.isReplicated || this.batch !== null)) return;
    if (hasCommitted) this.endpoint.send(COMPLETE, RESULT_BYTES);
    this.endpoint.send(ERRORS.adminShutdown, RESULT_BYTES);
  }

  /** Rejects the connection with `error` when no process could be started for it. */
  refuse(error: ErrorResponse): void {
    this.endpoint.send(error, RESULT_BYTES);
    this.exit();
  }

  /** SIGTERM: the session ends at the next point where Postgres checks for interrupts. */
  terminate(): void {
    this.transaction.terminating = true;
    const { sim } = this.server.context;
    if (!this.started) {
      sim.kill(this.process);
      this.exit();
    } else if (!this.transaction.critical) sim.interrupt(this.process, new Interrupt('shutdown'));
  }

  /** When the last statement ended (pg_stat_activity.state_change); null while one runs. */
  get idleSince(): Nanoseconds | null {
    return this.client.isIdle ? this.client.since : null;
  }

  /** pg_cancel_backend(). An idle backend ignores it. */
  cancel(): void {
    if (this.client.isIdle) return;
    this.transaction.cancel();
    this.delegate?.wake();
    this.server.context.sim.wake(this.process, this.sleepTicket);
  }

  /** Handles a recovery conflict signalled by the startup process. */
  signalConflict(reason: ConflictReason): void {
    const { conflict, subtransactions } = this.transaction;
    conflict.request(reason, this, subtransactions.isOpen);
  }

  wake(): void {
    this.inbox.nudge();
    this.server.context.sim.wake(this.process, this.sleepTicket);
  }

  /** Handles a crash: rolls back unless the commit record is in the surviving WAL. */
  lose(): void {
    this.delegate?.close(true);
    this.meter.end(false);
    this.wait.settle();
    this.executor.changes.end(this.transaction.commit.isRecordedBy(this.server.wal.insertLsn));
  }

  /** Polls whether the client has closed the connection, which a busy backend does not notice. */
  isGone(): boolean {
    const packet = this.inbox.take();
    if (packet === undefined) return false;
    this.inbox.send(packet);
    return packet.ending !== null || packet.message?.type === 'terminate';
  }

  /**
   * Records the start (or, with null, the end) of a lock wait. commit_siblings does not count
   * waiting backends (procarray.c: MinimumActiveBackends).
   */
  lockWait(kind: LockKind | null): void {
    const { server } = this;
    if (kind !== null) server.lockWaits++;
    if (kind !== null) this.transaction.conflict.checkLockWait(this);
    if (this.transaction.hasXid) server.activeTransactions += kind === null ? 1 : -1;
    this.wait.now(kind === null ? CPU : LOCK_WAITS[kind]);
  }

  lockWaitFails(isDeadlock: boolean): void {
    this.programs?.noteFailedWait(isDeadlock);
    const { context, index } = this.server;
    if (isDeadlock) context.events.deadlocked.emit(index, this.transaction.session, this.owner);
  }

  /** CPU time of a statement up to its first wait. */
  private costOf(statement: Statement): Nanoseconds {
    const { verb, prepared } = statement;
    const { costs } = this.server;
    const { hasXid, isAborted, inBlock } = this.transaction;
    // One read and one write of the socket serve a whole batch.
    const isShared = this.batch !== null && this.batch.batch.started.length > 1;
    const socket = isShared ? -Math.round(costs.message) : this.transportCost;
    const { cpu } = this.wait;
    const stated = statement.origin?.costs ?? null;
    // The cost of execution arises on the server that has the rows.
    const isPassedOn = this.delegate?.takes(statement) === true;
    const fitted = isPassedOn && stated ? { ...stated, startup: null, extraBuffers: 0 } : stated;
    if (fitted?.extraBuffers && !isAborted) countExtraBuffers(this.server, this.wait, fitted);
    const computes = !isPassedOn && !isAborted;
    const startup = computes ? startupCost(this.executor, statement) : 0;
    let cost = cpu.begin(
      fitted,
      Math.max(0, costs.statement(verb, prepared) + socket) +
        planningCost(statement, costs) +
        startup,
      prepared ? 0 : costs.planner(verb) + plannerCost(statement, costs),
      costs.executor(verb) + startup,
      costs.pageRead,
    );
    cpu.computed = Math.min(startup, cpu.execution);
    if (computes) cost += beginComputation(this.executor, statement);
    if (verb === 'commit') return hasXid && !isAborted ? cost + this.commitCost() : cost;
    if (!takesSnapshot(statement)) return cost;
    const commit = statement.commit !== null && !inBlock ? this.commitCost() : 0;
    const misses = cacheMissCost(this.server, statement);
    const loading = cpu.loading(Math.round(this.catalog.load(statement) * costs.planningScale));
    return cost + loading + misses + this.beginQuery() + commit + this.parents.begin(statement);
  }

  /** Returns the CPU time of committing a transaction that has written. */
  private commitCost(): Nanoseconds {
    const { costs, wal } = this.server;
    return this.wait.cpu.committing(costs.commit) + (wal.remote === null ? 0 : costs.remoteCommit);
  }

  /** Takes the query's snapshot. Returns its CPU time, plus cache loading for the first query. */
  private beginQuery(): Nanoseconds {
    const isNew = !this.proc.entry.hasTransactionSnapshot;
    const snapshot = this.proc.beginStatement();
    this.transaction.takesSnapshot(isNew);
    if (isNew) this.programs?.noteSnapshot();
    if (++this.queries >= this.mapsAt) {
      this.mapsAt *= 2;
      this.memory.queriesServed(this.queries);
    }
    return this.queries > 1 ? snapshot : snapshot + this.server.costs.firstQuery;
  }

  /**
   * Runs the part of a statement that needs no waiting and returns the remaining work. `sent` is
   * the statement before its plan was chosen.
   */
  private execute(statement: Statement, sent: Statement): Rest {
    const { transaction } = this;
    if (statement.usage !== null) {
      this.executor.planned.parsed(statement.usage, this.queries === 1);
    }
    const error = refusalOf(this, statement) ?? this.columns.before(sent);
    this.answer = COMPLETE;
    if (error) {
      this.fail(error);
      return 'nothing';
    }
    if (statement.usage !== null) this.executor.heldLocks.begin(statement);
    if (statement.verb === 'delete') this.executor.deleted.clear();
    if (statement.details?.cursor || statement.program?.run) return 'the rest';
    switch (statement.verb) {
      case 'begin':
        transaction.begin();
        return this.set(statement);
      case 'set':
        return statement.details?.effects ? 'the rest' : this.set(statement);
      case 'commit':
        return this.commit();
      case 'rollback':
        this.endTransaction();
        return 'nothing';
      case 'replay position':
        if (statement.details?.lsnWait) return 'the rest';
        this.answer = { ...COMPLETE, replayed: this.server.replayPosition() };
        return 'nothing';
      case 'checkpoint':
        return 'the rest';
      case 'prepare transaction':
      case 'commit prepared':
      case 'rollback prepared':
        return this.twoPhase(statement);
      case 'savepoint':
      case 'release':
      case 'rollback to':
        return this.subtransaction(statement);
      default:
        if (!this.sort.begin(statement, transaction.settings.now.workMemory)) {
          return this.executed(ERRORS.outOfMemory, statement.verb);
        }
        if (statement.details !== null && involvesSession(statement.details)) return 'the rest';
        return this.executor.begin(statement) ? this.executed(null, statement.verb) : 'the rest';
    }
  }

  private set({ details }: Statement): Rest {
    const error = details?.settings ? this.transaction.set(details.settings) : null;
    if (error) this.fail(error);
    return 'nothing';
  }

  /** Completes a statement: aborts on error, and autocommits outside a transaction block. */
  private executed(error: ErrorResponse | null, verb: Verb): Rest {
    const { inBlock, hasXid, serializable, notifies } = this.transaction;
    if (this.executor.heldLocks.usage !== null) this.executor.heldLocks.end();
    this.executor.contention.end();
    if (error) this.fail(error);
    else if (verb === 'commit') return this.commit();
    else if (!inBlock && (hasXid || notifies || serializable !== null)) return this.commit();
    else if (!inBlock) this.server.locks.releaseAll(this.owner);
    return 'nothing';
  }

  /** Starts COMMIT. Returns 'commit' if there is something to commit and nothing prevents it. */
  private commit(): Rest {
    const { transaction } = this;
    if (!transaction.isAborted && this.cursors.areHeld) return 'the rest';
    if (!transaction.isAborted && transaction.failsToCommit()) {
      this.answer = ERRORS.dependencies;
      transaction.isAborted = true;
    }
    if (!transaction.isAborted) transaction.settings.commits();
    if ((transaction.hasXid || transaction.notifies) && !transaction.isAborted) return 'commit';
    this.endTransaction();
    return 'nothing';
  }

  /** Runs a two-phase command. A PREPARE that fails, or follows an error, rolls back. */
  private twoPhase(statement: Statement): Rest {
    const { inBlock, isAborted } = this.transaction;
    const isPrepare = statement.verb === 'prepare transaction';
    const isNothing = isPrepare && (isAborted || !inBlock);
    let refusal =
      isPrepare && !isNothing && this.transaction.notifies ? ERRORS.preparedNotify : null;
    if (!isNothing) refusal ??= this.server.prepared.execute(this, this.executor, statement);
    if (!isNothing && refusal === null) return 'commit';
    if (isPrepare) this.endTransaction();
    if (refusal !== null) this.fail(refusal);
    return 'nothing';
  }

  private subtransaction(statement: Statement): Rest {
    const { count: changes, defined } = this.executor.changes;
    const made = { changes, defined, cursors: this.cursors.declared };
    const outcome = this.batch?.isImplicit
      ? ERRORS.notInBlock
      : this.transaction.subtransaction(statement, made);
    if (outcome !== null && 'sqlstate' in outcome) this.fail(outcome);
    else if (outcome !== null) this.undo(outcome);
    return 'nothing';
  }

  undo(undo: Undo): void {
    this.cursors.undo(undo.marks.cursors);
    this.executor.changes.undo(undo.marks.changes, undo.marks.defined);
    this.transaction.undo(undo);
  }

  private fail(error: ErrorResponse): void {
    const { inBlock, began, isAborted, subtransactions } = this.transaction;
    this.answer = error;
    this.transaction.reported(error);
    if (isAborted && subtransactions.isOpen) return; // already rolled back
    if (subtransactions.isOpen) {
      this.undo(subtransactions.fail());
      this.transaction.isAborted = true;
      return;
    }
    this.endTransaction();
    if (inBlock) this.transaction.remainAborted(began);
  }

  /** Ends the transaction, rolling it back unless it has committed. */
  endTransaction(): void {
    this.cursors.end();
    this.executor.changes.end(this.transaction.hasCommitted);
    this.transaction.end();
    this.delegate?.transactionEnded();
  }

  private exit(): void {
    this.delegate?.close(false);
    this.endTransaction();
    if (this.jobWeight !== null) this.setJobWeight(null);
    this.proc.disconnect();
    this.server.locks.leave(this.owner);
    this.memory.end();
    this.endpoint.close();
    this.wait.settle();
    this.server.backendExited(this);
  }
}
