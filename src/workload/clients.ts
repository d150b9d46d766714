/**
 * Client groups. In an open loop, transactions arrive as a Poisson process, regardless of earlier
 * ones, and queue for the session that has been idle longest. Latency is measured from the arrival.
 * In a closed loop, each session alternates between thinking and running a transaction. Sessions
 * reconnect after a failure and may retry (`retry.ts`).
 */
import type { CacheClient } from '../caching/client.ts';
import type { Host } from '../hardware/host.ts';
import type { Network } from '../hardware/network.ts';
import {
  type Distribution,
  type Nanoseconds,
  NEVER,
  type Process,
  ProcessGroup,
  type ProcessId,
  type Random,
  SECOND,
  type Simulation,
} from '../kernel/index.ts';
import { Queue } from '../kernel/queue.ts';
import type { ConnectionOptions } from '../routing/libpq.ts';
import { type ReadRouter, WRITES } from '../routing/read-routing.ts';
import { ArrivalTimes } from './arrival-times.ts';
import type { Connections } from './connections.ts';
import { evenDraws } from './even-draws.ts';
import type { WorkloadEvents } from './events.ts';
import { HikariPool } from './hikari-pool.ts';
import type { KeySource } from './idempotency.ts';
import { jobWeight } from './job-weight.ts';
import type { Interval, Schedule } from './load-curve.ts';
import { PoolEntry, type PoolOptions, type SessionPool } from './pool.ts';
import { QueuePool } from './queue-pool.ts';
import { RequestGuard, type RequestLimits } from './request-guard.ts';
import { RetryBudget, type Retrying } from './retry.ts';
import { needsWriteServer, type Script } from './script.ts';
import { APPLICATION_DOWN, APPLICATION_KILLED, Session } from './session.ts';
import { Borrower, type SharedPool, type SharedPoolOptions } from './shared-pool.ts';
import { ClientThread } from './thread.ts';

/** An open loop that has ended goes on for this long with the requests in its queue. */
const GRACE_PERIOD = SECOND;

export interface ClientGroupOptions {
  readonly name: string;
  readonly index: number;
  readonly host: Host;
  readonly sessions: number;
  /** The global number of the group's first session. */
  readonly firstSession: number;
  /** Arrivals per second; null for a closed loop. */
  readonly rate: number | null;
  /** How the rate, or in a closed loop the number of active sessions, varies until the run ends. */
  readonly schedule?: Schedule | null;
  readonly think: Distribution | null;
  /** Runs each session at this fixed interval, replacing `think` and `reconnect`. */
  readonly every?: Nanoseconds | null;
  readonly mix: readonly { readonly script: Script; readonly weight: number }[];
  /** The connection target. With a router, this is the target for writes. */
  readonly connection: ConnectionOptions;
  readonly router?: ReadRouter | null;
  /** Creates a session's cache client, if the group uses a cache. */
  readonly cache?: ((session: number) => CacheClient) | null;
  readonly connectionPerTransaction: boolean;
  /** The mean number of transactions after which a session disconnects; by default no limit. */
  readonly transactionsPerConnection?: number | undefined;
  /** If null, a session keeps its connection until it breaks. */
  readonly pool?: PoolOptions | null;
  readonly prepared: boolean;
  /** Set for the simple protocol, whose messages are shorter. */
  readonly isSimple?: boolean;
  /** The driver cancels a statement after this long without a reply. No timeout by default. */
  readonly queryTimeout?: Nanoseconds;
  /** The driver closes the connection after this long without a reply. */
  readonly socketTimeout?: Nanoseconds;
  readonly starts: Nanoseconds;
  readonly ends: Nanoseconds;
  /** The part of the run after its warm-up. */
  readonly measured?: Interval;
  /** Replaces the weight that follows from the group's times. */
  readonly jobWeight?: number | null;
  /** The delay after a failed or broken connection. */
  readonly reconnect: Distribution;
  /** CPU time of the client per transaction, charged to its host. */
  readonly cpu: Distribution | null;
  /** The number of threads that serve the sessions; null means one process per session. */
  readonly threads: number | null;
  /** The probability that a session reads back its write, and the transaction that does so. */
  readonly reread?: { readonly probability: number; readonly script: Script } | null;
  /** The retry policy. By default, transactions are not retried. */
  readonly retry?: Retrying | null;
  /** The source of idempotency keys, if the group's requests carry them. */
  readonly keys?: KeySource | null;
  /** The deadline and load shedding. With limits, a session connects when a request needs it. */
  readonly limits?: RequestLimits | null;
  /** Whether the driver cancels the statement before it closes a connection that has timed out. */
  readonly cancelsAbandoned?: boolean;
}

export interface WorkloadContext {
  readonly sim: Simulation;
  readonly network: Network;
  readonly events: WorkloadEvents;
}

/** See `ClientGroup.progress`. */
export interface Progress {
  readonly done: number;
  readonly due: number;
}

/** A transaction that has arrived. */
export interface Arrival {
  readonly at: Nanoseconds;
  readonly script: Script;
}

/**
 * Returns how the group's pools are shared; null if they are not. With a route and no preset, each
 * session has pools of one connection, so that reconnecting to one target does not block the rest.
 */
function sharingOf({ pool, router, sessions }: ClientGroupOptions): SharedPoolOptions | null {
  if (!pool || pool.shared || !router) return pool?.shared ?? null;
  return {
    preset: 'hikaricp',
    instances: sessions,
    limit: 1,
    kept: 1,
    isLifo: true,
    pingsFirst: false,
    idleTimeout: 0,
  };
}

export class ClientGroup {
  readonly options: ClientGroupOptions;
  readonly context: WorkloadContext;
  readonly sessions: Session[] = [];
  readonly threads: ClientThread[] = [];
  /** The total time for which shared pools have lent connections, by the index of their target. */
  readonly lentTimes: Nanoseconds[];
  readonly guard: RequestGuard | null;
  readonly retryBudget: RetryBudget | null;
  /** By application instance, then by the index of their target. */
  readonly pools: SharedPool[][] = [];
  /** The sessions and the pools' tasks. Arrivals come from outside, and outlive a crash. */
  readonly processes: ProcessGroup;
  /** The time from which no request begins, not even a queued one. */
  readonly closesAt: Nanoseconds;
  /** The factor with which bills count the group's usage; null if it is steady load. */
  readonly jobWeight: number | null;
  /** For bills: the transactions that have succeeded, and when the latest began and ended. */
  completed = 0;
  requestedAt: Nanoseconds = -1;
  endedAt: Nanoseconds = 0;
  private firstRequestedAt: Nanoseconds = NEVER;
  private arrived = 0;
  /** Whether sessions with a route connect when they start, and not when they need a server. */
  opensConnections = false;
  private isDown = false;
  private readonly random: Random;
  private readonly totalWeight: number;
  private evenDraw: (() => number) | undefined;
  private readonly waiting = new Queue<Arrival>();
  private readonly idle = new Queue<{ process: ProcessId; ticket: number }>();
  /** Idle sessions in the middle of a request. They come first, so that they soon disconnect. */
  private readonly midRequest = new Queue<{ process: ProcessId; ticket: number }>();

  constructor(context: WorkloadContext, options: ClientGroupOptions) {
    this.context = context;
    this.options = options;
    this.processes = new ProcessGroup(context.sim);
    this.closesAt = options.ends + (options.rate === null ? 0 : GRACE_PERIOD);
    this.random = context.sim.random(`clients/${options.name}`);
    this.guard = options.limits ? new RequestGuard(options.limits) : null;
    const budget = options.retry?.budget;
    this.retryBudget = budget === undefined ? null : new RetryBudget(budget);
    this.totalWeight = options.mix.reduce((sum, { weight }) => sum + weight, 0);
    for (let i = 0; i < (options.threads ?? 0); i++) {
      this.threads.push(new ClientThread(context.sim, options.host.cpu, options.threads!));
    }
    for (const thread of this.threads) thread.start();
    this.lentTimes = new Array<number>(1 + (options.router?.options.replicas.length ?? 0)).fill(0);
    this.createPools();
    for (let i = 0; i < options.sessions; i++) this.sessions.push(new Session(this, i));
    const { measured, every = null, sessions: count, starts } = options;
    const firstTicks = this.sessions.flatMap(({ ticks }) => ticks?.current ?? []);
    const timing = { job: options.schedule?.job ?? null, every, count, starts };
    this.jobWeight =
      options.jobWeight ?? (measured ? jobWeight(timing, measured, firstTicks) : null);
    for (const { connections } of this.sessions) connections.jobWeight = this.jobWeight;
    for (const session of this.sessions) context.sim.spawn(session.run(), this.processes);
    options.host.onPowerOn(() => this.start());
    const { rate, schedule } = options;
    if (rate === null) return;
    context.sim.spawn(schedule ? this.varyingArrivals(schedule) : this.arrivals(SECOND / rate));
  }

  private createPools(): void {
    const shared = sharingOf(this.options);
    const Pool = shared?.preset === 'sqlalchemy' ? QueuePool : HikariPool;
    for (let instance = 0; shared && instance < shared.instances; instance++) {
      const poolFor = (target: number) => new Pool(this, shared, { instance, target });
      this.pools.push([...this.lentTimes.keys()].map(poolFor));
    }
  }

  /** Kills the application. Its connections close, and its running and queued requests end. */
  crash(): void {
    if (this.isDown) return;
    this.isDown = true;
    this.processes.kill();
    for (const session of this.sessions) session.crash();
    for (const pool of this.pools.splice(0).flat()) pool.crash();
    this.sessions[0]?.failArrivals(APPLICATION_KILLED);
  }

  /** Starts the application with new pools, unless it is running. */
  start(): void {
    if (!this.isDown) return;
    this.isDown = false;
    this.createPools();
    for (const session of this.sessions) this.context.sim.spawn(session.restart(), this.processes);
  }

  /** The number of arrivals that no session has taken yet. */
  get queueLength(): number {
    return this.waiting.length;
  }

  noteRequest(): void {
    this.requestedAt = this.context.sim.now;
    this.firstRequestedAt = Math.min(this.firstRequestedAt, this.requestedAt);
  }

  private get busySessions(): number {
    return this.sessions.filter(({ activity }) => activity !== 'idle').length;
  }

  /** The executions under way that the group's weight counts as if they were whole. */
  get openExecutions(): number {
    const { every, schedule } = this.options;
    return this.jobWeight && (every || schedule?.job?.lasts === null) ? this.busySessions : 0;
  }

  /** The time from the first request to the end of the latest. */
  get timeAtWork(): Nanoseconds {
    const until = this.busySessions > 0 ? this.context.sim.now : this.endedAt;
    return Math.max(0, until - this.firstRequestedAt);
  }

  /**
   * Running totals whose ratio falls with the group's throughput while it is held up. Random
   * arrivals and think times do not move that ratio.
   */
  get progress(): Progress {
    const { rate, every, think } = this.options;
    const { now } = this.context.sim;
    const total = (of: (session: Session) => number) =>
      this.sessions.reduce((sum, session) => sum + of(session), 0);
    if (rate !== null) return { done: this.completed, due: this.arrived };
    if (every) return { done: this.completed, due: total(({ ticks }) => ticks!.countUntil(now)) };
    return { done: think?.mean ? total(({ timePaused }) => timePaused) : this.completed, due: now };
  }

  /** Whether the sessions go on: until the group ends, and then briefly for queued arrivals. */
  get isWorking(): boolean {
    const { now } = this.context.sim;
    return now < this.options.ends || (now < this.closesAt && this.queueLength > 0);
  }

  /** Returns the pool from which the session with this index borrows; null if there is none. */
  poolOf(index: number, connections: Connections, random: Random): SessionPool | null {
    const { pool, starts } = this.options;
    if (!pool) return null;
    const { pools } = this;
    if (pools.length > 0) return new Borrower(this, pools[index % pools.length]!, connections);
    const isUnderWay = starts === 0 && this.context.sim.now === 0;
    return new PoolEntry(this.context.sim, connections, pool, random, isUnderWay);
  }

  /** From now on, each transaction of the mix runs almost exactly as often as its weight says. */
  evenOutMix(): void {
    if (this.options.mix.length > 1) this.evenDraw = evenDraws(this.random);
  }

  /** Returns the targets of the group's route to which its mix sends transactions. */
  listTargets(): number[] {
    const { router, mix, reread } = this.options;
    if (!router) return [];
    const used = mix.filter(({ weight }) => weight > 0).map(({ script }) => script);
    const targets = [...used, ...(reread ? [reread.script] : [])].flatMap((script) =>
      needsWriteServer(script) ? WRITES : router.listReadTargets(),
    );
    return [...new Set(targets)];
  }

  /** Draws the next transaction from the weighted mix. */
  drawScript(): Script {
    let at = (this.evenDraw?.() ?? this.random.uniform()) * this.totalWeight;
    for (const { script, weight } of this.options.mix) {
      at -= weight;
      if (at < 0) return script;
    }
    return this.options.mix[this.options.mix.length - 1]!.script;
  }

  /** Removes and returns the oldest waiting arrival, if any. */
  takeArrival(): Arrival | undefined {
    return this.waiting.shift();
  }

  /** Parks the running session until there is an arrival for it, or until `until`. */
  becomeIdle(until?: Nanoseconds, isMidRequest = false): undefined {
    const { sim } = this.context;
    const queue = isMidRequest ? this.midRequest : this.idle;
    queue.push({ process: sim.running, ticket: sim.park(until) });
  }

  /** Returns the session that has been idle longest, skipping those that have since woken. */
  private nextIdle() {
    const { sim } = this.context;
    let next = this.shiftIdle();
    while (next && !sim.isWaiting(next.process, next.ticket)) next = this.shiftIdle();
    return next;
  }

  private shiftIdle() {
    return this.midRequest.shift() ?? this.idle.shift();
  }

  private *arrivals(meanGap: Nanoseconds): Process {
    const { sim } = this.context;
    const { starts, ends } = this.options;
    yield sim.holdUntil(starts);
    for (;;) {
      const gap = this.random.exponential(meanGap);
      if (sim.now + gap >= ends) break;
      yield sim.hold(gap);
      this.arrive();
    }
    yield sim.holdUntil(ends);
    this.wakeIdleSessions();
  }

  private *varyingArrivals(schedule: Schedule): Process {
    const { sim } = this.context;
    const times = new ArrivalTimes(schedule, this.random);
    for (let at = times.next(); at !== NEVER; at = times.next()) {
      yield sim.holdUntil(at);
      this.arrive();
    }
    if (this.options.ends === NEVER) return;
    yield sim.holdUntil(this.options.ends);
    this.wakeIdleSessions();
  }

  /** Queues a new transaction and wakes a session for it. */
  private arrive(): void {
    const { sim, events } = this.context;
    const { index } = this.options;
    const script = this.drawScript();
    const next = this.nextIdle();
    events.invoked.emit(-1 - index, script.index);
    this.arrived++;
    this.noteRequest();
    this.waiting.push({ at: sim.now, script });
    if (this.isDown) this.sessions[0]!.failArrivals(APPLICATION_DOWN);
    else if (next) sim.wake(next.process, next.ticket);
    else events.queued.emit(index, this.queueLength);
  }

  /** Wakes idle sessions so that they disconnect. Busy ones do so when their work is done. */
  private wakeIdleSessions(): void {
    for (let next = this.shiftIdle(); next; next = this.shiftIdle()) {
      this.context.sim.wake(next.process, next.ticket);
    }
  }
}
