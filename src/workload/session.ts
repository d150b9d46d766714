/**
 * One client session. It holds a connection (with a route, one per server used), runs transactions
 * in sequence, and reports each outcome: acknowledged, failed, or unknown because the connection
 * broke between COMMIT and its reply.
 */
import type { CacheClient } from '../caching/client.ts';
import type { Distribution, Nanoseconds, Process, Random } from '../kernel/index.ts';
import { endsBlock, PLAIN } from '../postgres/executor/statement-rows.ts';
import type { Batch } from '../postgres/protocol/batch.ts';
import type { CommitRecord, Statement, StatementUsage } from '../postgres/protocol/statement.ts';
import { OwnWrites, WRITES } from '../routing/read-routing.ts';
import { AttemptLog } from './attempt-log.ts';
import type { Arrival, ClientGroup } from './clients.ts';
import { Connections, SUCCESS } from './connections.ts';
import { failureIndex } from './events.ts';
import { KeyedExecution } from './idempotency.ts';
import type { SessionPool } from './pool.ts';
import { RepeatableExecution } from './repeatable.ts';
import { DEADLINE_EXCEEDED, ENDED, type RequestGuard, SHED } from './request-guard.ts';
import { Reread } from './reread.ts';
import { Attempts, UNKNOWN, WORTH_ANOTHER_TRY } from './retry.ts';
import { type Execution, needsWriteServer, type Script, statement } from './script.ts';
import { SessionSchedule } from './session-schedule.ts';
import type { ClientThread } from './thread.ts';
import { Ticks } from './ticks.ts';

/** Nanoseconds for a script that sends nothing, so that a closed loop of them lets time pass. */
const EMPTY_SCRIPT_TIME = 1000;

/** The failure that a client reports when an expression in its script has no value. */
const NO_VALUE = '22000 script';

/** The failures of a request that a killed application had, and of one that arrives afterwards. */
export const APPLICATION_KILLED = '08006 closed';
export const APPLICATION_DOWN = '08001 refused';

/** A deadlock, and the timeouts of locks, statements and transactions. */
const TIMER_FAILURES = ['40P01', '55P03', '57014', '25P03', '25P04'];

/**
 * What a session waits for. `client` is its own CPU time. The pause after a failure is `retry` if
 * the request will be tried again, and otherwise `reconnect`, in which the session has no request.
 */
export type Activity =
  'idle' | 'connecting' | 'pool' | 'client' | 'cache' | 'reply' | 'sleep' | 'retry' | 'reconnect';

export class Session {
  /** For observers only. */
  activity: Activity = 'idle';
  /** The start and the length of the script's current sleep; the length is 0 outside of one. */
  private sleepsFrom: Nanoseconds = 0;
  private sleepsFor: Nanoseconds = 0;
  /** The sum of the random pauses so far, and the end of the latest. */
  private pauses: Nanoseconds = 0;
  private pausesUntil: Nanoseconds = 0;
  /** The session's number across all groups. */
  readonly number: number;
  private readonly group: ClientGroup;
  private readonly random: Random;
  private readonly thread: ClientThread | null;
  readonly connections: Connections;
  /** Whether the session delays connecting until it knows its next transaction. */
  private readonly connectsLater: boolean;
  private readonly cache: CacheClient | null;
  /** Whether the request has a connection. Cache hits need none, and a script may release it. */
  private hasReached = false;
  pool: SessionPool | null;
  private borrowedFor: Arrival | null = null;
  readonly ticks: Ticks | null = null;
  /** When the session works; null if it always does, as in an open loop. */
  private readonly schedule: SessionSchedule | null = null;
  private readonly ownWrites: OwnWrites;
  private readonly reread: Reread | null = null;
  /** Whether the next transaction reads back the last write. */
  private rereadsNext = false;
  /** The script of the request that has been reported as begun, and has no outcome yet. */
  request: Script | null = null;
  /** The statement that awaits a reply. `failure` is the script's error, if any. */
  private statement: Statement | null = null;
  private failure: string | null = null;
  /** Whether the last failed attempt had an unknown outcome. */
  private isInDoubt = false;
  /** The batch that has no answer, until it gets one or its outcome is reported. */
  private silentBatch: Batch | null = null;
  /** The resources that the transaction's statements used; null if none are counted. */
  private used: StatementUsage | null = null;
  /** Whether the session is inside a transaction block. */
  private inBlock = false;
  private readonly executions: Execution[] = [];
  private readonly index: number;
  private readonly attempts: Attempts<Arrival>;
  /** Null unless the group retries. */
  private readonly log: AttemptLog | null;
  private readonly repeatable: RepeatableExecution | null;
  private readonly keyed: KeyedExecution | null;
  private readonly guard: RequestGuard | null;
  /** Whether a transaction counts as invoked only when the client's thread turns to it. */
  private readonly startsOnThread: boolean;
  /** The transactions until the session disconnects, with a carried fraction; null if no limit. */
  private transactionsLeft: number | null;

  constructor(group: ClientGroup, index: number) {
    const { sim } = group.context;
    const { reread, router, connectionPerTransaction, prepared } = group.options;
    const { every, starts, rate, schedule, retry, keys } = group.options;
    this.group = group;
    this.index = index;
    // `| 0` stops V8 from storing the sum as a double, which would reshape every statement
    this.number = (group.options.firstSession + index) | 0;
    this.random = sim.random(`clients/${group.options.name}/${index}`);
    this.thread = group.threads[index % group.threads.length] ?? null;
    if (every) this.ticks = new Ticks(starts || this.random.integer(0, every - 1), every);
    if (schedule && rate === null) this.schedule = new SessionSchedule(schedule, index);
    this.connections = new Connections(group.context, group.options, this.random);
    this.pool = group.poolOf(index, this.connections, this.random);
    this.transactionsLeft = group.options.transactionsPerConnection ?? null;
    const reconnects = connectionPerTransaction || this.transactionsLeft !== null;
    this.connectsLater = reconnects || router != null || this.pool !== null;
    this.cache = group.options.cache?.(this.number) ?? null;
    this.ownWrites = new OwnWrites(router?.options.readYourWrites ?? { kind: 'none' });
    this.attempts = new Attempts(retry ?? null, this.random, group.retryBudget);
    this.log = retry ? new AttemptLog() : null;
    this.repeatable = retry ? new RepeatableExecution(this.random) : null;
    this.keyed = keys ? new KeyedExecution(keys, prepared, (commit) => this.skip(commit)) : null;
    this.guard = group.guard;
    this.startsOnThread = this.thread !== null && rate === null && this.guard === null;
    if (!reread) return;
    this.reread = new Reread(reread.probability, this.random, prepared);
    this.executions[reread.script.index] = this.reread;
  }

  *run(): Process {
    const { sim, events } = this.group.context;
    const { group, thread, connections, index, cache, guard } = this;
    const { options } = group;
    const { starts, ends, connectionPerTransaction, rate, think, cpu, host } = options;
    yield sim.holdUntil(this.ticks?.current ?? starts);
    const connectsFirst = !this.connectsLater && cache === null && guard === null;
    if (this.schedule !== null) yield* this.awaitTurn(this.schedule);
    if (!connectsFirst && !this.connectsLater && sim.now < ends) yield* this.connect();
    if (group.opensConnections && this.keepsConnections()) yield* this.connectToTargets();
    transactions: while (group.isWorking) {
      this.activity = 'idle';
      if (this.schedule !== null && !(yield* this.awaitTurn(this.schedule))) continue;
      if (connectsFirst && !connections.isOpen && !(yield* this.connect())) continue;
      const again = this.attempts.take();
      const arrival = again ?? this.next();
      if (!arrival) {
        if (this.pool?.needsCare) yield* this.keep();
        else yield group.becomeIdle(this.pool?.dueAt, this.isMidRequest());
        continue;
      }
      if (this.log !== null) this.beginAttempt(this.log, again === null);
      if (guard !== null && !(yield* this.enter(guard, arrival, again === null))) continue;
      if (cache === null && guard !== null) {
        if (!(yield* this.obtainConnection(arrival))) continue;
      } else if (cache === null && this.connectsLater && !(yield* this.reach(arrival))) continue;
      this.hasReached = cache === null;
      let began = sim.now;
      this.activity = cache === null ? 'client' : 'cache';
      const time = cpu ? cpu.draw(this.random) : 0;
      const ofStatement = Math.round(time / arrival.script.statements);
      const beginning = ofStatement >> 1; // sending a statement costs as much as reading its reply
      if (time > 0 && !thread) yield host.cpu.serve(time);
      else if (thread) {
        yield thread.begin(index);
        began = sim.now;
        if (this.startsOnThread && this.request === null) this.invoke(arrival.script);
        yield thread.serve(index, beginning);
      }
      let execution = this.executionOf(arrival.script);
      if (cache?.holdsResultOf(arrival.script.name))
        execution = yield* cache.lookUpResult(arrival.script.name, execution);
      this.failure = null;
      this.used = null;
      for (let step = execution.next(), sent = 0; step !== null; step = execution.next()) {
        if (typeof step === 'object') {
          if (!this.hasReached && cache === null) {
            this.hasReached = yield* this.reach(arrival);
            if (!this.hasReached) continue transactions;
          }
          if (thread && sent++ > 0) yield thread.serve(index, ofStatement, ofStatement);
          if (guard !== null && this.isOverdue()) this.failure = DEADLINE_EXCEEDED;
          else if (cache !== null) {
            if (!(yield* this.runCached(cache, step, arrival))) continue transactions;
          } else if (step.type === 'batch') yield* this.runBatch(step);
          else {
            this.send(step);
            while (!this.answered()) yield connections.wait();
            if (this.failure === null) this.completed(step);
          }
        } else if (step === 'no value') this.failure = NO_VALUE;
        else if (step === 'release') this.release();
        else {
          this.activity = 'sleep';
          this.sleepsFrom = sim.now;
          this.sleepsFor = step;
          yield sim.holdUntil(connections.byDeadline(sim.now + step));
          this.sleepsFor = 0;
          events.slept.emit(this.number, step);
          this.answered(); // the server may have ended the session meanwhile
          if (this.isOverdue()) this.failure ??= DEADLINE_EXCEEDED;
        }
        if (this.failure !== null) break;
      }
      if (thread && connections.isOpen)
        yield thread.serve(index, ofStatement - beginning, ofStatement);
      if (this.failure === null && cache?.isLoadingResult) yield* cache.storeResult();
      // The cache's own timeout may outlast the deadline.
      if (cache !== null && !arrival.script.writes && this.isOverdue())
        this.failure ??= DEADLINE_EXCEEDED;
      const since = this.startsOnThread ? began : arrival.at;
      if (this.failure === null) this.acknowledged(arrival, since, began);
      else yield* this.failed(arrival);
      group.endedAt = sim.now;
      if (this.failure === NO_VALUE) break; // pgbench would abort the client
      if (sim.now === began && rate === null) yield sim.hold(EMPTY_SCRIPT_TIME);
      if (connectionPerTransaction || this.endsRequest()) connections.closeAll();
      if ((think || this.ticks) && !this.rereadsNext && this.attempts.pending === null)
        yield this.pause(think);
    }
    this.activity = 'idle';
    this.failPendingRetry();
    if (sim.now >= group.closesAt) this.failArrivals(ENDED);
    connections.closeAll();
  }

  /** For observers: the part of the script's current sleep that has passed. */
  get timeAsleep(): Nanoseconds {
    if (this.activity !== 'sleep') return 0;
    return Math.min(this.sleepsFor, this.group.context.sim.now - this.sleepsFrom);
  }

  /** For observers: the time that the session has spent in random pauses, such as to think. */
  get timePaused(): Nanoseconds {
    return this.pauses - Math.max(0, this.pausesUntil - this.group.context.sim.now);
  }

  /** Ends the request of a session whose process was killed, and closes its connections. */
  crash(): void {
    this.failPendingRetry();
    const { request, silentBatch } = this;
    const awaitsReply = this.activity === 'reply';
    if (awaitsReply && silentBatch !== null) this.reportBatchUnknown(silentBatch);
    const commit = awaitsReply || this.isSilent() ? this.sentCommit() : null;
    if (request !== null && commit !== null) this.reportUnknown(request.index, commit, true);
    else if (request !== null) this.reportFailure(request, APPLICATION_KILLED);
    this.cache?.crash(commit !== null);
    this.guard?.release(this.index);
    this.connections.crash();
    this.statement = this.silentBatch = this.failure = null;
    this.inBlock = this.rereadsNext = false;
    // The users of a closed loop now wait for the application, as they would for a connection.
    const { sim, events } = this.group.context;
    const { starts, ends, schedule } = this.group.options;
    if (starts <= sim.now && sim.now < ends && !schedule?.job) events.connecting.emit(this.number);
    this.activity = 'idle';
  }

  /** Returns the session's new process after a crash. */
  restart(): Process {
    this.pool = this.group.poolOf(this.index, this.connections, this.random);
    this.ticks?.skipTo(this.group.context.sim.now);
    return this.run();
  }

  /** Fails all queued arrivals of a group whose application is down or has stopped. */
  failArrivals(failure: string): void {
    for (let arrival = this.takeArrival(); arrival; arrival = this.takeArrival())
      this.reportFailure(arrival.script, failure);
  }

  /**
   * Returns true if the session may work now. Otherwise disconnects, sleeps until its next turn and
   * returns false. A pending retry or read-back belongs to the turn that began it.
   */
  private *awaitTurn(schedule: SessionSchedule) {
    const { sim } = this.group.context;
    if (this.rereadsNext || this.attempts.pending !== null) return true;
    const start = schedule.nextStart(sim.now);
    if (start === sim.now) return true;
    this.connections.closeAll();
    const { ends } = this.group.options;
    sim.park(Math.min(this.ticks?.skipTo(start) ?? start, ends));
    yield;
    return false;
  }

  private isMidRequest(): boolean {
    return this.transactionsLeft !== null && this.connections.isOpen;
  }

  /** Counts a finished transaction, and returns whether it was the last of its connection. */
  private endsRequest(): boolean {
    if (this.transactionsLeft === null || --this.transactionsLeft >= 0.5) return false;
    this.transactionsLeft += this.group.options.transactionsPerConnection ?? 0;
    return true;
  }

  private use({ hits, reads, partitions, locks, planning, execution }: StatementUsage): void {
    this.used ??= { hits: 0, reads: 0, partitions: 0, locks: 0, planning: 0, execution: 0 };
    this.used.hits += hits;
    this.used.reads += reads;
    this.used.partitions += partitions;
    this.used.locks = Math.max(this.used.locks, locks);
    this.used.planning += planning;
    this.used.execution += execution;
  }

  /** Returns the next transaction, or undefined if none has arrived. */
  private next(): Arrival | undefined {
    const { rate, reread } = this.group.options;
    if (this.rereadsNext) {
      this.rereadsNext = false;
      return this.start(reread!.script);
    }
    this.schedule?.started();
    return rate === null ? this.start(this.group.drawScript()) : this.takeArrival();
  }

  private start(script: Script): Arrival {
    if (!this.startsOnThread) this.invoke(script);
    return { at: this.group.context.sim.now, script };
  }

  private invoke(script: Script): void {
    this.request = script;
    this.group.noteRequest();
    this.group.context.events.invoked.emit(this.number, script.index);
  }

  private takeArrival(): Arrival | undefined {
    const arrival = this.group.takeArrival();
    if (!arrival) return undefined;
    const { sim, events } = this.group.context;
    this.request = arrival.script;
    events.began.emit(this.number, arrival.script.index, sim.now - arrival.at);
    return arrival;
  }

  /** Does the bookkeeping of a group that retries. */
  private beginAttempt(log: AttemptLog, isFirst: boolean): void {
    if (isFirst) {
      this.group.retryBudget?.deposit();
      this.keyed?.beginRequest();
      this.repeatable!.beginRequest();
      log.beginRequest();
      return;
    }
    const commits = log.beginRetry(WORTH_ANOTHER_TRY.includes(this.failure!));
    if (commits !== null) this.group.context.events.repeated.emit(this.number, commits);
  }

  /** Accounts for a transaction whose key a retry has found. The client gets no warning. */
  private skip(unacknowledged: CommitRecord | null): void {
    this.log!.skipped();
    if (unacknowledged === null) return;
    const { events, sim } = this.group.context;
    const { branch, lsn } = unacknowledged;
    events.commitAcknowledged.emit(this.number, branch!.index, lsn, 0);
    this.ownWrites.wrote(sim.now, lsn);
  }

  /** Starts an attempt under the group's limits. Returns false if the request has failed. */
  private *enter(guard: RequestGuard, arrival: Arrival, isFirst: boolean) {
    const { now } = this.group.context.sim;
    this.connections.deadline = arrival.at + guard.limits.deadline;
    const why = isFirst ? guard.whyDropped(now - arrival.at) : null;
    if (why !== null) yield* this.failUnsent(arrival, why);
    return why === null;
  }

  private isOverdue(): boolean {
    const { deadline } = this.connections;
    return deadline !== null && this.group.context.sim.now >= deadline;
  }

  /** Limits connecting outside a request, so that no request waits for it beyond its deadline. */
  private limitIdleWork(): void {
    const { guard, group } = this;
    if (guard !== null) this.connections.deadline = group.context.sim.now + guard.limits.deadline;
  }

  /** Admits an attempt to the database and gives it a connection. Returns false if it failed. */
  private *obtainConnection(arrival: Arrival) {
    const { guard } = this;
    if (guard !== null && (this.isOverdue() || !guard.admit(this.index))) {
      yield* this.failUnsent(arrival, this.isOverdue() ? DEADLINE_EXCEEDED : SHED);
      return false;
    }
    return (!this.connectsLater && this.connections.isOpen) || (yield* this.reach(arrival));
  }

  /** Fails or retries a guarded attempt that got no connection. A closed loop then pauses. */
  private *failUnsent(arrival: Arrival, why: string) {
    const { rate, reconnect } = this.group.options;
    this.failure = why;
    this.statement = null;
    yield* this.failed(arrival);
    if (rate !== null || this.attempts.pending !== null) return;
    yield this.group.context.sim.hold(EMPTY_SCRIPT_TIME);
    yield this.pause(reconnect);
  }

  /** Connects. On failure, reports it, waits out the reconnect delay and returns false. */
  private *connect(arrival: Arrival | null = null) {
    const { sim, events } = this.group.context;
    const { reconnect } = this.group.options;
    if (arrival === null) {
      this.limitIdleWork();
      events.connecting.emit(this.number);
    }
    this.activity = 'connecting';
    const why = yield* this.connections.open();
    this.activity = arrival === null ? 'idle' : 'client';
    if (why === null) {
      events.connected.emit(this.number);
      return true;
    }
    const failure = failureIndex(why);
    events.connectionFailed.emit(this.number, failure);
    if (arrival === null) events.idleConnectionFailed.emit(sim.now, this.number, failure);
    if (this.guard !== null) {
      if (arrival) yield* this.failUnsent(arrival, why);
      return false;
    }
    if (arrival) this.reportFailure(arrival.script, why);
    yield this.pause(reconnect);
    return false;
  }

  /** Whether the session has connections of its own, which last as long as the run. */
  private keepsConnections(): boolean {
    const { connectionPerTransaction, schedule } = this.group.options;
    const reconnects = connectionPerTransaction || this.transactionsLeft !== null;
    return !reconnects && this.pool === null && !schedule?.job;
  }

  /** Connects to each server that the session's route would sooner or later send it to. */
  private *connectToTargets() {
    for (const target of this.group.listTargets()) {
      this.connections.use(target);
      yield* this.connect();
    }
  }

  /** Maintains the pooled connection while the session is idle. */
  private *keep() {
    const { sim, events } = this.group.context;
    const had = this.pool!.opened;
    this.limitIdleWork();
    const why = yield* this.pool!.keep!();
    if (this.pool!.opened > had) events.connected.emit(this.number);
    if (why === null) return;
    events.connectionFailed.emit(this.number, failureIndex(why));
    events.idleConnectionFailed.emit(sim.now, this.number, failureIndex(why));
    const { reconnect } = this.group.options;
    if (this.guard === null) yield this.pause(reconnect);
    else if (this.group.queueLength === 0)
      yield this.group.becomeIdle(sim.now + reconnect.draw(this.random));
  }

  /** Sleeps until the next tick, or for a time drawn from the distribution. */
  private pause(law: Distribution | null): undefined {
    const { sim } = this.group.context;
    const { ends } = this.group.options;
    this.activity = 'idle';
    if (this.ticks) sim.holdUntil(Math.min(this.ticks.next(sim.now), ends));
    else {
      const time = law!.draw(this.random);
      this.pauses += time;
      this.pausesUntil = sim.now + time;
      sim.hold(time);
    }
  }

  /** Borrows a pooled connection. On timeout, fails the transaction and returns false. */
  private *borrow(arrival: Arrival, target: number) {
    const { sim, events } = this.group.context;
    const { think, pool, index, rate, reconnect } = this.group.options;
    const had = this.pool!.opened;
    // A retry has its own timeout.
    const since = arrival === this.borrowedFor ? sim.now : arrival.at;
    this.borrowedFor = arrival;
    this.activity = 'pool';
    const why = yield* this.pool!.borrow(pool!.shared || this.guard ? since : arrival.at, target);
    const timedOut = why !== null && sim.now - since >= pool!.connectionTimeout;
    const failure = timedOut || this.isOverdue() ? 'cancelled' : 'refused';
    events.borrowed.emit(
      index,
      sim.now - since,
      timedOut ? 1 : 0,
      why === null ? 'finished' : failure,
    );
    if (this.pool!.opened > had) events.connected.emit(this.number);
    if (why === null) return true;
    events.connectionFailed.emit(this.number, failureIndex(why));
    if (this.guard !== null) {
      yield* this.failUnsent(arrival, why);
      return false;
    }
    this.reportFailure(arrival.script, why);
    if (think || this.ticks) yield this.pause(think);
    else if (pool!.shared && rate === null && !timedOut) yield this.pause(reconnect);
    return false;
  }

  /** Lets other sessions use the connection. Only a pool that they share can lend it to them. */
  private release(): void {
    if (!this.group.options.pool?.shared || this.inBlock) return;
    this.pool?.returned();
    this.hasReached = false;
  }

  /** Chooses a server and connects if needed. Returns false if the transaction failed. */
  private *reach(arrival: Arrival) {
    const { connections, ownWrites, pool } = this;
    const { router } = this.group.options;
    if (!router && this.isMidRequest()) return true;
    if (!router) return yield* pool ? this.borrow(arrival, WRITES) : this.connect(arrival);
    const { now } = this.group.context.sim;
    const { readPreference } = arrival.script;
    const isFixed =
      needsWriteServer(arrival.script) || (!readPreference && ownWrites.isPinned(now));
    const place = isFixed ? WRITES : router.read(readPreference === 'replica');
    if (pool !== null) {
      if (!(yield* this.borrow(arrival, place))) return false;
    } else {
      connections.use(place);
      if (!connections.isOpen && !(yield* this.connect(arrival))) {
        router.failed(place);
        return false;
      }
    }
    // Behind a balancer, only an answer on this very connection describes its server.
    if (router.isBalanced(place)) ownWrites.recordReplay(place, connections.replayed);
    if (readPreference || !ownWrites.isUnsure(place) || (yield* this.hasReplayed(place)))
      return true;
    if (pool !== null) {
      pool.returned();
      return yield* this.borrow(arrival, WRITES);
    }
    connections.use(WRITES);
    return connections.isOpen || (yield* this.connect(arrival));
  }

  /** Asks a replica whether it has replayed the session's last write, or waits until it has. */
  private *hasReplayed(place: number) {
    const { connections, ownWrites } = this;
    this.activity = 'reply';
    const { lsnWait } = ownWrites;
    // WAIT takes no parameters, so it cannot be prepared.
    const prepared = this.group.options.prepared && lsnWait === null;
    const check = statement(
      'replay position',
      null,
      0,
      prepared,
      null,
      lsnWait && { ...PLAIN, lsnWait },
    );
    if (lsnWait !== null) this.stamp(check);
    connections.send(check);
    let outcome = connections.takeOutcome();
    for (; outcome === null; outcome = connections.takeOutcome()) yield connections.wait();
    if (outcome === SUCCESS) ownWrites.recordReplay(place, connections.replayed);
    return !ownWrites.isUnsure(place);
  }

  private stamp(statement: Statement): void {
    statement.session = this.number;
    statement.jobWeight = this.group.jobWeight;
    statement.isUnnamed = this.group.options.isSimple === false && !statement.prepared;
  }

  private send(statement: Statement): void {
    this.statement = statement;
    this.stamp(statement);
    this.activity = 'reply';
    this.log?.sent(statement, this.inBlock);
    this.connections.send(statement);
  }

  /** Runs a step with the cache. Returns false if the transaction failed to get a connection. */
  private *runCached(cache: CacheClient, step: Statement | Batch, arrival: Arrival) {
    const { connections } = this;
    if (step.type === 'batch') cache.bypass(step.segments.flat());
    else if (arrival.script === this.group.options.reread?.script) cache.bypass([step]);
    else if (yield* cache.intercept(step, this.inBlock)) return true;
    this.hasReached ||= yield* this.obtainConnection(arrival);
    if (!this.hasReached) {
      yield* cache.fail();
      return false;
    }
    if (step.type === 'batch') yield* this.runBatch(step);
    else {
      this.send(step);
      while (!this.answered()) yield connections.wait();
      if (this.failure === null) this.completed(step);
    }
    if (this.failure !== null) {
      const ran = step.type === 'batch' ? step.started : [step];
      const hasCommitted = ran.some(({ commit }) => commit?.branch);
      yield* cache.finish(hasCommitted ? 'committed' : 'failed');
    } else if (!this.inBlock) {
      const isRollback = step.type !== 'batch' && step.verb === 'rollback';
      yield* cache.finish(isRollback ? 'failed' : 'committed');
    }
    return true;
  }

  /** Sends a pipeline or a compound command, and accounts for each of its statements. */
  private *runBatch(batch: Batch) {
    const { connections } = this;
    for (const segment of batch.segments) for (const each of segment) this.stamp(each);
    batch.jobWeight = this.group.jobWeight;
    this.activity = 'reply';
    this.log?.sent(batch, this.inBlock);
    this.silentBatch = batch;
    connections.send(batch);
    while (!this.answered()) yield connections.wait();
    if (this.isSilent()) this.reportBatchUnknown(batch);
    else {
      for (const each of batch.completed) this.completed(each);
      this.inBlock = batch.inBlock;
      this.statement = this.silentBatch = null;
    }
  }

  /** Reports the commits of an unanswered batch as unknown, and leaves the last in `statement`. */
  private reportBatchUnknown(batch: Batch): void {
    const committed = batch.started.filter(({ commit }) => commit?.branch);
    this.statement = committed.pop() ?? batch.segments.flat().find(({ commit }) => commit) ?? null;
    const { events } = this.group.context;
    for (const { commit } of committed) {
      events.commitUnknown.emit(this.number, commit!.branch!.index, commit!.lsn);
    }
  }

  /** Whether the connection broke before the server answered. */
  private isSilent(): boolean {
    const { isOpen, wasUnsent } = this.connections;
    return !isOpen && !wasUnsent && this.failure?.startsWith('08') === true;
  }

  /** Whether the statement has finished, by reply or by error. Sets `failure` to the outcome. */
  private answered(): boolean {
    const outcome = this.connections.takeOutcome();
    if (outcome === null) return false;
    this.activity = this.cache === null ? 'client' : 'cache';
    this.failure = outcome === SUCCESS ? null : outcome;
    return true;
  }

  /** Returns the script's execution, which the session reuses for all its transactions. */
  private executionOf({ index, execution, writes }: Script): Execution {
    const { random } = this;
    if (writes) this.reread?.reset();
    const { prepared } = this.group.options;
    this.executions[index] ??= execution({ number: this.index, random, prepared });
    const started = this.repeatable?.wrap(this.executions[index]) ?? this.executions[index];
    started.start();
    return this.keyed !== null && writes ? this.keyed.wrap(started) : started;
  }

  /** Handles a successful reply, including the commit if the statement made one. */
  private completed(statement: Statement): void {
    const { verb, commit, usage } = statement;
    const { events, sim } = this.group.context;
    this.reread?.note(statement);
    if (usage !== null) this.use(usage);
    if (verb === 'begin') this.inBlock = true;
    else if (endsBlock(verb)) this.inBlock = false;
    if (!this.inBlock) events.settled.emit(this.number);
    if (commit?.branch) {
      const { branch, lsn, unreplicated } = commit;
      events.commitAcknowledged.emit(this.number, branch.index, lsn, unreplicated ? 1 : 0);
      this.ownWrites.wrote(sim.now, lsn);
    }
    this.statement = null;
  }

  private acknowledged({ script }: Arrival, since: Nanoseconds, began: Nanoseconds): void {
    const { sim, events } = this.group.context;
    const { used } = this;
    if (used !== null) {
      const { hits, reads, partitions, planning, execution } = used;
      events.used.emit(script.index, hits, reads, partitions);
      events.timed.emit(script.index, planning, execution);
      events.locked.emit(script.index, used.locks);
    }
    this.request = null;
    this.group.completed++;
    events.acknowledged.emit(this.number, script.index, sim.now - since, sim.now - began);
    this.guard?.release(this.index);
    this.pool?.returned();
    if (this.reread !== null && script.writes) this.rereadsNext = this.reread.isNext();
  }

  /** Returns the commit that the unanswered statement may have made; null if it can make none. */
  private sentCommit(): CommitRecord | null {
    const { statement } = this;
    if (!statement?.commit) return null;
    // A write within a block cannot have committed, since its COMMIT was never sent.
    const isMidBlock = this.inBlock && !this.silentBatch && !endsBlock(statement.verb);
    return isMidBlock ? null : statement.commit;
  }

  /** Reports a failed transaction and prepares the session for the next one. */
  private *failed(arrival: Arrival) {
    const { sim, events } = this.group.context;
    const { prepared, reconnect } = this.group.options;
    const commit = this.sentCommit();
    const { index } = arrival.script;
    const isUnknown = this.isSilent() && commit;
    const { deadline } = this.connections;
    const hasTimedOut = this.failure!.endsWith('timed out');
    if (this.isOverdue() && hasTimedOut) this.failure = DEADLINE_EXCEEDED;
    const timeLeft = deadline === null ? null : deadline - sim.now;
    const retries = this.attempts.retries(arrival, isUnknown ? UNKNOWN : this.failure!, timeLeft);
    if (TIMER_FAILURES.includes(this.failure!)) events.timedOut.emit(this.number);
    this.guard?.release(this.index);
    this.isInDoubt = Boolean(isUnknown);
    if (isUnknown) this.reportUnknown(index, commit, hasTimedOut);
    if (retries) events.retried.emit(this.number, index);
    else if (!isUnknown) this.reportFailure(arrival.script, this.failure!);
    this.statement = this.silentBatch = null;
    if (this.connections.isOpen && this.inBlock) {
      this.send(statement('rollback', null, 0, prepared));
      while (!this.answered()) yield this.connections.wait();
    }
    this.inBlock = false;
    if (this.cache !== null) yield* this.cache.fail();
    const waitsFrom = sim.now;
    this.activity = retries ? 'retry' : 'reconnect';
    if (this.pool !== null) this.pool.returned();
    else if (!this.connections.isOpen && !this.ticks && this.guard === null)
      yield sim.hold(reconnect.draw(this.random));
    if (!retries) return;
    yield sim.hold(this.attempts.drawWait());
    events.backedOff.emit(this.number, sim.now - waitsFrom);
  }

  /** Fails a transaction that is still waiting for a retry when the group ends or crashes. */
  private failPendingRetry(): void {
    const pending = this.attempts.take();
    if (pending === null) return;
    const { events } = this.group.context;
    if (this.isInDoubt) events.unknown.emit(this.number, pending.script.index);
    else this.reportFailure(pending.script, this.failure!);
    this.request = null;
  }

  /** Ends a request as failed. One that failed to connect may not have reached its thread yet. */
  private reportFailure(script: Script, failure: string): void {
    if (this.request === null) this.invoke(script);
    this.request = null;
    this.group.context.events.failed.emit(this.number, script.index, failureIndex(failure));
  }

  private reportUnknown(transaction: number, commit: CommitRecord, mayStillCommit: boolean): void {
    const { events } = this.group.context;
    const retries = this.attempts.pending !== null;
    if (!retries) {
      this.request = null;
      events.unknown.emit(this.number, transaction);
    }
    events.commitUnknown.emit(this.number, commit.branch?.index ?? -1, commit.lsn);
    if (!mayStillCommit && !retries) return;
    const sent = this.silentBatch?.started ?? [this.statement!];
    const inserted = () => sent.flatMap((each) => (each.commit?.branch ? each.commit : []));
    const known = inserted().length;
    const late = () => inserted().slice(known);
    if (retries) events.unknownRetried.emit(this.number, late);
    else events.commitAbandoned.emit(late);
  }
}
