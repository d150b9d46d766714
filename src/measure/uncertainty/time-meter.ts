/**
 * Divides the latency of each acknowledged transaction into its parts. The sums are kept by
 * latency, so a percentile gets the division of the transactions that took about that long.
 */
import type { Nanoseconds } from '../../kernel/time.ts';
import type { StatementExecution } from '../../postgres/protocol/statement-meter.ts';
import { WaitCause } from '../../postgres/wait-causes.ts';
import { groupsOfSessions, type Observed } from '../observed.ts';
import { JITTER, type KnownDelays, type Trip } from './known-delays.ts';
import { Column, type LatencyBands, noBands, sumsAt, TIMED_OUT } from './latency-bands.ts';

/** The most CPU time that opening a connection takes, with its fork, TLS and SCRAM. */
const CONNECTING_CPU: Nanoseconds = 10_000_000;
/** Opening a connection takes at least TCP's handshake and the startup message. */
const CONNECTING_TRIPS = 2;

export class TimeMeter {
  private readonly run: Observed;
  private readonly delays: KnownDelays;
  private readonly groupOf: Int32Array;
  /** The columns for each session's running transaction. */
  private readonly running: Float64Array;
  /** For each session, when its last statement ended and when it last connected. */
  private readonly answeredAt: Float64Array;
  private readonly connectedAt: Float64Array;
  /** When its current attempt began, and how long it has waited between attempts. */
  private readonly startedAt: Float64Array;
  private readonly backedOff: Float64Array;
  private readonly shortestFlush: Nanoseconds[] = [];
  private cells: (LatencyBands | undefined)[] = [];
  private timeouts = noBands(TIMED_OUT, TIMED_OUT);

  constructor(run: Observed, delays: KnownDelays) {
    this.run = run;
    this.delays = delays;
    this.groupOf = groupsOfSessions(run.groups);
    this.running = new Float64Array(this.groupOf.length * Column.width);
    this.answeredAt = new Float64Array(this.groupOf.length);
    this.connectedAt = new Float64Array(this.groupOf.length).fill(-1);
    this.startedAt = new Float64Array(this.groupOf.length);
    this.backedOff = new Float64Array(this.groupOf.length);
    const { workload } = run;
    const start = (at: Nanoseconds, session: number) => {
      if (session < 0) return;
      this.startedAt[session] = at;
      this.backedOff[session] = 0;
      this.reset(session);
    };
    workload.invoked.observe(start);
    workload.began.observe(start);
    workload.backedOff.observe((session, time) => {
      this.startedAt[session] = run.clock.now;
      this.backedOff[session]! += time;
      this.reset(session);
    });
    workload.timedOut.observe((session) => {
      const time = run.clock.now - this.startedAt[session]!;
      sumsAt(this.timeouts, time)[Column.exact]! += time;
    });
    workload.connected.observe((at, session) => {
      this.connectedAt[session] = at;
    });
    workload.slept.observe((session, time) => {
      this.running[session * Column.width + Column.exact]! += time;
    });
    workload.acknowledged.observe((_, session, transaction, latency, service) =>
      this.finish(session, transaction, latency, service),
    );
  }

  /** The sums of each transaction type that a group has finished, and of timeouts. */
  get bands(): LatencyBands[] {
    return [...this.cells.filter((cell) => cell !== undefined), this.timeouts];
  }

  restart(): void {
    this.cells = [];
    this.timeouts = noBands(TIMED_OUT, TIMED_OUT);
  }

  /** Adds a statement that `server` has just ended for `session`. */
  addStatement(server: number, session: number, { time, waits }: StatementExecution): void {
    const { running, delays } = this;
    const group = this.groupOf[session];
    if (group === undefined || time <= 0) return;
    const at = session * Column.width;
    const trip = delays.direct(group, server);
    running[at + Column.statements]!++;
    if (trip.part === 'cpu') running[at + Column.localStatements]!++;
    else
      running[at + (trip.part === 'exact' ? Column.exactTrips : Column.defaultTrips)]! += trip.time;
    running[at + Column.exactTrips]! += delays.added(group, server);
    const route = delays.route(group, session, server);
    running[at + Column.routeTrips]! += route.all;
    running[at + Column.exactRouteTrips]! += route.exact;
    const { now } = this.run.clock;
    // The statements on a coordinator and its shards share one trip from the client.
    const idle = Math.max(0, now - time - this.answeredAt[session]!);
    running[at + Column.travelled]! += Math.min(idle, route.exact);
    // Statements that run on several shards at once count for their time only once.
    const elsewhere = waits[WaitCause.otherServer]!;
    const share = elsewhere > 0 ? 1 : Math.min(1, (now - this.answeredAt[session]!) / time);
    this.answeredAt[session] = now;
    const flush = waits[WaitCause.flush]!;
    const standby = waits[WaitCause.standby]!;
    const io = waits[WaitCause.io]! + flush + standby;
    const lock = waits[WaitCause.lock]!;
    const sleep = waits[WaitCause.sleep]!;
    running[at + Column.cpu]! += share * Math.max(0, time - elsewhere - io - lock - sleep);
    running[at + Column.waiting]! += share * lock;
    running[at + Column.exact]! += share * sleep;
    if (io === 0) return;
    const { isSeparated } = this.run.instances[server]!.server.storage;
    let rest = io;
    const toStorage = flush > 0 ? longestWithin(flush, delays.toStorage(server)) : null;
    if (toStorage !== null) {
      const trips = isSeparated ? toStorage.time : this.mirroring(server, flush, toStorage);
      running[at + Column[toStorage.part]]! += share * Math.min(flush, trips);
      rest -= Math.min(flush, trips);
    }
    const toStandby = standby > 0 ? longestWithin(standby, delays.toStandbys(server)) : null;
    if (toStandby !== null) {
      running[at + Column[toStandby.part]]! += share * Math.min(standby, toStandby.time);
      rest -= Math.min(standby, toStandby.time);
    }
    running[at + (isSeparated ? Column.storage : Column.disk)]! += share * rest;
  }

  /**
   * Returns the network's part of a wait for a mirrored volume. A commit may wait for the flush in
   * progress and then for its own, and each is divided like the shortest wait so far.
   */
  private mirroring(server: number, wait: Nanoseconds, { time }: Trip): Nanoseconds {
    const shortest = Math.min(wait, this.shortestFlush[server] ?? wait);
    this.shortestFlush[server] = shortest;
    return (Math.min(wait, 2 * shortest) * time) / shortest;
  }

  private finish(session: number, transaction: number, latency: number, service: number): void {
    const { running } = this;
    const group = this.groupOf[session]!;
    const index = group * this.run.transactions.length + transaction;
    this.cells[index] ??= noBands(group, transaction);
    const cell = this.cells[index];
    const sums = sumsAt(cell, latency);
    const at = session * Column.width;
    let known = 0;
    for (let column = 0; column <= Column.waiting; column++) known += running[at + column]!;
    // A statement that the client gave up on can end during its next transaction.
    const share = known > service ? service / known : 1;
    for (let column = 0; column <= Column.waiting; column++)
      sums[column]! += share * running[at + column]!;
    const transit = Math.max(0, service - known);
    if (transit < cell.shortestTransit) cell.shortestTransit = transit;
    sums[Column.count]!++;
    sums[Column.transit]! += transit;
    for (let column = Column.statements; column < Column.width; column++)
      sums[column]! += running[at + column]!;
    if (latency > service) this.addDelay(sums, session, latency, latency - service);
    this.reset(session);
  }

  /** Divides the time before a session began a transaction, which includes connecting. */
  private addDelay(sums: Float64Array, session: number, latency: number, delay: number): void {
    const between = Math.min(delay, this.backedOff[session]!);
    sums[Column.exact]! += between;
    let rest = delay - between;
    if (this.connectedAt[session]! > this.run.clock.now - latency) {
      const at = session * Column.width;
      const statements = Math.max(1, this.running[at + Column.statements]!);
      for (const [trips, column] of [
        [Column.exactTrips, Column.exact],
        [Column.defaultTrips, Column.network],
      ] as const) {
        const time = Math.min(rest, (CONNECTING_TRIPS * this.running[at + trips]!) / statements);
        sums[column]! += time;
        rest -= time;
      }
      const cpu = Math.min(rest, CONNECTING_CPU);
      sums[Column.cpu]! += cpu;
      rest -= cpu;
    }
    sums[Column.waiting]! += rest;
  }

  private reset(session: number): void {
    for (let i = session * Column.width; i < (session + 1) * Column.width; i++) this.running[i] = 0;
  }
}

/** Returns the longest of `trips` that a wait can have contained. */
function longestWithin(wait: Nanoseconds, trips: readonly Trip[]): Trip | null {
  let longest: Trip | null = null;
  for (const trip of trips) {
    if (JITTER * trip.time <= wait && trip.time > (longest?.time ?? 0)) longest = trip;
  }
  return longest;
}
