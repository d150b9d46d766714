/** A simulated cluster that real applications can connect to. */

import { setTimeout as sleep } from 'node:timers/promises';
import { targetOf } from '../components/helpers.ts';
import { LINUX_SOCKET } from '../hardware/tcp.ts';
import { type Nanoseconds, NEVER, SECOND, toSeconds } from '../kernel/index.ts';
import type { RunEvent } from '../measure/result.ts';
import { DnsName } from '../routing/dns.ts';
import type { ConnectionOptions } from '../routing/libpq.ts';
import { eventsOf } from '../run/simulate.ts';
import type { Request } from './clients/cargo.ts';
import { type ConnectionStrings, connectionStrings } from './clients/connection-strings.ts';
import { Port } from './clients/port.ts';
import { Probe } from './clients/probe.ts';
import { Session } from './clients/session.ts';
import type { Site } from './clients/site.ts';
import { LONGEST_WINDOW, StaleName } from './clients/stale-name.ts';
import { CannotServe } from './errors.ts';
import { FaultSchedule } from './fault-schedule.ts';
import { Pacer } from './pacer.ts';
import { listPoolerNotes, patienceBehind } from './pooler/blame.ts';
import { findPgbouncer } from './pooler/installation.ts';
import { ServedPooler } from './pooler/pooler.ts';
import { explainFailedStart } from './real/installation.ts';
import type { Sandbox } from './real/sandbox.ts';
import { openStage, type Stage } from './real/stage.ts';
import type { StatementWatch } from './requests/statement-watch.ts';
import type { TableRules } from './requests/table-rules.ts';
import { Account } from './result/account.ts';
import { CommitCounter } from './result/commits.ts';
import { conclude } from './result/conclude.ts';
import type { Evidence, RequestEvidence } from './result/evidence.ts';
import { listNotes, listRequestNotes } from './result/notes.ts';
import type { Commits, Exit, ServeResult } from './result/result.ts';
import type { Subject } from './subject.ts';
import type { Member } from './twins/member.ts';
import { Members } from './twins/members.ts';
import { TwinWorld } from './twins/world.ts';

export interface ClusterOptions extends TableRules {
  readonly seed?: number | undefined;
  /** The seconds that the application may take to recover after the cluster has. */
  readonly wait?: number | undefined;
  /** Present if pgherd makes the requests. */
  readonly request?: unknown;
}

/** Waits until a condition holds. Returns false if the test has been cut short instead. */
export type WaitUntil = (isDone: () => boolean) => Promise<boolean>;

export type ResultOf = (requests?: RequestEvidence) => ServeResult;

/** Many daemons reject requests for a minute after an error, so requests get longer. */
const DEFAULT_WAIT_SECONDS = { withRequests: 75, without: 60 } as const;
const RECOVERY_MARGIN = 30 * SECOND;
const POLL_MILLISECONDS = 100;
const WAIT_MILLISECONDS = 20;
/** A real standby that is behind its twin for this long has delayed the application. */
const LEAST_LATENESS_MILLISECONDS = 300;

export class Cluster {
  readonly subject: Subject;
  readonly sandbox: Sandbox;
  readonly members: Members;
  readonly account: Account;
  readonly faults: FaultSchedule;
  readonly probe: Probe;
  /** Why the real servers have stopped following their twins; null while they do. */
  failure: Error | null = null;
  /** Follows the statements of the sessions that begin after it is set. */
  watch: StatementWatch | null = null;
  /** Whether all ports are closed, although the cluster serves. */
  isRefusing = false;
  /** How long the application may take to recover after the cluster has. */
  readonly patience: Nanoseconds;
  readonly tableRules: TableRules;
  private readonly stage: Stage;
  private readonly counter: CommitCounter;
  private readonly staleNames: StaleName[] = [];
  private readonly twins: TwinWorld;
  private readonly pacer: Pacer;
  private readonly ports: readonly Port[];
  private readonly poolers: readonly ServedPooler[];
  private readonly connection: ConnectionOptions;
  private lag: Evidence['lag'];
  private readonly lateSince = new Map<Member, { at: number; real: number }>();
  private poller: NodeJS.Timeout | undefined;
  private closing: Promise<void> | null = null;

  /**
   * Throws `CannotServe` without PostgreSQL. Call `start` next, and always `close` at the end.
   * `stage` is what the previous cluster has handed over.
   */
  constructor(subject: Subject, options: ClusterOptions, stage?: Stage) {
    const { seed, request } = options;
    const wait = options.wait ?? DEFAULT_WAIT_SECONDS[request ? 'withRequests' : 'without'];
    const { scenario } = subject.run;
    this.subject = subject;
    this.patience = wait * SECOND;
    this.tableRules = options;
    this.twins = new TwinWorld(scenario, seed ?? scenario.seed);
    const { sim, network, cluster, groups, endpoints } = this.twins.world;

    const onFailure = (error: Error): void => this.fail(error);
    this.pacer = new Pacer(sim, {
      reconcile: () => this.members.reconcile(),
      afterStep: () => {
        this.members.pump();
        this.faults.noteLostReply();
        if (this.closing === null)
          for (const port of this.ports) port.update(this.isRefusing, onFailure);
      },
      onFailure,
    });
    this.stage = stage ?? openStage(scenario.postgresVersion);
    this.sandbox = this.stage.sandbox;
    const onWal = (): void => this.pacer.enter();
    this.members = new Members([...cluster.instances.values()], this.sandbox, { onWal, onFailure });
    for (const member of this.members.all) this.attach(member);

    const { host, connection } = groups.find(
      ({ options }) => options.name === subject.group.name,
    )!.options;
    const undeclared = { socket: LINUX_SOCKET, connectTimeout: 0 };
    this.connection = subject.hasOwnTimeouts ? connection : { ...connection, ...undeclared };
    this.account = new Account(sim, (member, lsn) => this.twins.acknowledge(member.name, lsn));
    this.faults = new FaultSchedule(this.twins, this.pacer, this.account);
    this.counter = new CommitCounter(this.account, this.members.all);
    this.members.observers.push(this.counter);
    const { socket, connectTimeout } = this.connection;
    const { pacer, account } = this;
    const site: Site = { network, host, socket, connectTimeout, pacer, account };
    this.poolers = [...scenario.pgbouncer.values()].map(
      (spec) => new ServedPooler(spec, subject, this.twins.world, site, account),
    );
    const front = this.poolers.find(({ route }) => route.isMain);
    this.probe = new Probe(front?.site ?? site, this.members.all);

    const servers = [...cluster.instances].map(([name, each]) => [name, targetOf(each)] as const);
    const unpooled = [...endpoints].filter(([name]) => !this.poolerNamed(name));
    this.ports = [...unpooled, ...servers].map(([name, given]) => {
      const isMain = subject.hosts.includes(name);
      const isPrimaryName = isMain && given instanceof DnsName && given.constructor === DnsName;
      const to = isPrimaryName ? new StaleName(given, sim, this.members.all) : given;
      if (to instanceof StaleName) this.staleNames.push(to);
      return new Port(site, { name, to, isMain });
    });
  }

  get now(): Nanoseconds {
    return this.twins.world.sim.now;
  }

  get strings(): ConnectionStrings {
    return this.stringsFor(this.subject.hosts);
  }

  /** The strings with each pooler in the application's own replaced by its server. */
  get unpooledStrings(): ConnectionStrings {
    const { hosts } = this.subject;
    return this.stringsFor(hosts.flatMap((name) => this.poolerNamed(name)?.serverNames ?? name));
  }

  get events(): RunEvent[] {
    return eventsOf(this.twins.world.sim.trace.notes, []);
  }

  /** A cluster that has not recovered after this long is taken not to. */
  get recoveryBound(): Nanoseconds {
    return this.twins.world.observed.recoveryBound + RECOVERY_MARGIN;
  }

  get hasAutomaticFailover(): boolean {
    const { manager, instances } = this.twins.world.cluster;
    return manager !== null && instances.size > 1 && !('on_call' in this.subject.run.values);
  }

  /** The primary that new connections reach, or else the only one that runs. */
  get primary(): Member | null {
    const { serving } = this.probe;
    if (serving?.twin.server.state === 'primary') return serving;
    const [only, second] = this.members.all.filter(({ twin }) => twin.server.state === 'primary');
    return second ? null : (only ?? null);
  }

  /** Since when the cluster has served with no fault to come or to end; null if it does not. */
  get calmSince(): Nanoseconds | null {
    const { probe } = this;
    const staleAt = this.staleNames.map(({ staleAt }) => staleAt ?? 0);
    const disturbedUntil = Math.max(this.faults.disturbedUntil, ...staleAt);
    const isOver = this.faults.endAt < NEVER && !this.faults.awaitsCommit;
    const isCalm = this.serving !== null && isOver && probe.checkedAt > disturbedUntil;
    return isCalm ? Math.max(probe.since, disturbedUntil) : null;
  }

  /** The server that new connections reach. It may have failed since the probe's last attempt. */
  get serving(): Member | null {
    const { serving, checkedAt } = this.probe;
    const state = serving?.twin.server.state;
    const isRunning = state === 'primary' || state === 'hot standby';
    return isRunning && checkedAt >= this.faults.lastAt ? serving : null;
  }

  /** Until when a fault that lasts may still lead to a failover that has not happened. */
  get mayFailOverUntil(): Nanoseconds {
    const { probe, twins } = this;
    const { threatAt } = this.faults;
    const isPending = threatAt !== null && probe.since <= threatAt;
    return isPending ? threatAt + twins.world.observed.recoveryBound : 0;
  }

  async start(): Promise<void> {
    const pgbouncer = this.poolers.length > 0 ? findPgbouncer() : null;
    const pumping = setInterval(() => this.members.pump(), 2);
    await this.members.create().catch((error) => this.fail(error));
    clearInterval(pumping);
    if (this.failure)
      throw new CannotServe(explainFailedStart(this.sandbox.installation, this.failure));
    const { ports } = this.stage;
    for (const port of this.ports) {
      await port.open(ports.get(port.route.name)).catch((error) => {
        throw new CannotServe(`port ${port.number} cannot be opened: ${error.message}`);
      });
      ports.set(port.route.name, port.number);
    }
    if (pgbouncer) for (const pooler of this.poolers) await pooler.start(this.stage, pgbouncer);

    // The probe measures the cluster, so it connects as the poolers do.
    const targets = this.connection.targets.flatMap(
      (to) => this.poolers.find(({ twin }) => twin === to)?.servers ?? to,
    );
    this.twins.world.sim.spawn(this.probe.run({ ...this.connection, targets }));
    this.pacer.start();
    this.poll();
  }

  /** Resolves to true once `isDone`, or to false if the real servers fail or are removed first. */
  async waitUntil(isDone: () => boolean): Promise<boolean> {
    const isRunning = (): boolean => this.failure === null && this.closing === null;
    while (isRunning() && !isDone()) await sleep(WAIT_MILLISECONDS);
    return isRunning();
  }

  /** Makes the application meet every former primary to which its name can still lead. */
  prolongStaleNames(): void {
    for (const name of this.staleNames) name.isProlonged = true;
  }

  /** Makes the real standbys replay each commit this late, until it is called with 0. */
  delayReplay(milliseconds: number): void {
    this.lag = { from: this.lag?.from ?? this.now, until: milliseconds > 0 ? NEVER : this.now };
    for (const member of this.members.all) member.replayLag = milliseconds;
    this.pacer.enter(() => this.pacer.noteChange());
  }

  evidence(exit?: Exit | null, requests?: RequestEvidence): Evidence {
    const { account, now, calmSince, subject } = this;
    const poolers = this.poolers.map((each) => each.account);
    const patience = patienceBehind({ poolers, calmSince, now }, this.patience);
    const { declaresTcp, declaresKeepalive } = subject;
    const failure = this.failure && `the real servers failed: ${this.failure.message}`;
    const { delays } = this.pacer;
    const times = { now, calmSince, patience, disturbedUntil: this.faults.disturbedUntil };
    const hasStaleAddress = this.probe.isCacheStale(this.connection);
    const asksForStandby = /standby|read-only/.test(this.connection.targetSessionAttrs);
    const ofClient = { declaresTcp, declaresKeepalive, hasStaleAddress, asksForStandby };
    const { name, missed } = this.staleNames.find((each) => each.missed) ?? {};
    const missedWindow =
      name &&
      `the test missed its window: for ${toSeconds(LONGEST_WINDOW)} s, dns.${name.name} led to ` +
        `the former primary ${missed?.name}, but the application opened no connection`;
    const outageAt = this.probe.history.find(({ server }) => server === null)?.at;
    const ofFaults = { missedWindow, outageAt, lag: this.lag };
    return {
      account,
      poolers,
      delays,
      failure,
      exit,
      requests,
      ...ofFaults,
      ...ofClient,
      ...times,
    };
  }

  countCommits(): Promise<Commits> {
    return this.counter.count(this.failure ? null : this.primary, Date.now());
  }

  /** Stops the clock, and returns the result. `exit` is absent without a process to judge. */
  async finish(exit?: Exit | null, requests?: RequestEvidence): Promise<ServeResult> {
    return (await this.stop(exit))(requests);
  }

  /** Stops the clock. Until `resume`, the returned function can judge any of the requests. */
  async stop(exit?: Exit | null): Promise<ResultOf> {
    const { subject, sandbox, probe } = this;
    clearTimeout(this.poller);
    await this.pacer.stop();
    this.noteLateness([]);
    const { primary } = this;
    const commits = await this.countCommits().catch((error) => {
      this.fail(error);
      return this.counter.count(null, Date.now());
    });
    const measured = this.twins.finish();

    const { version } = sandbox.installation;
    const evidence = this.evidence(exit);
    const notes = [
      ...listNotes(subject, version, this.connection, this.twins.faults),
      ...listPoolerNotes(evidence),
      ...this.poolers.flatMap((pooler) => [...pooler.notes]),
    ];
    const serving = probe.history.map(({ at, server }) => ({ at: toSeconds(at), server }));
    const { events } = this;
    return (requests) => {
      const own = { ...evidence, requests };
      const conclusion = conclude(subject, own, measured, commits, primary?.name ?? null);
      const all = [...notes, ...listRequestNotes(requests)];
      return structuredClone({ ...conclusion, postgres: version, serving, notes: all, events });
    };
  }

  /** Lets the clock run on after `finish`, so that the application can shut down properly. */
  resume(): void {
    if (this.failure === null) this.pacer.start();
  }

  /** Ends every process and connection, and removes every file. */
  close(): Promise<void> {
    this.closing ??= this.disconnect(async () => {});
    return this.closing.catch(() => {}).then(() => this.sandbox.close());
  }

  /** Ends this cluster, and returns the stage on which the next one starts with the kept data. */
  async handOver(): Promise<Stage> {
    this.closing ??= this.disconnect(async () => {
      await this.pacer.stop();
      await this.members.handOver();
    });
    await this.closing;
    return this.stage;
  }

  private async disconnect(stopServers: () => Promise<void>): Promise<void> {
    clearTimeout(this.poller);
    this.pacer.stop();
    for (const port of this.ports) port.close();
    for (const connection of this.account.connections) connection.destroy();
    await Promise.all([stopServers(), ...this.poolers.map((pooler) => pooler.stop())]).finally(
      () => {
        for (const member of this.members.all) member.close();
      },
    );
  }

  private poolerNamed(name: string): ServedPooler | undefined {
    return this.poolers.find(({ route }) => route.name === name);
  }

  private stringsFor(hosts: readonly string[]): ConnectionStrings {
    const ports = [...this.poolers, ...this.ports];
    const main = hosts.flatMap((name) => ports.filter(({ route }) => route.name === name));
    return connectionStrings(ports, main, this.connection, this.sandbox.password);
  }

  private attach(member: Member): void {
    const { twin } = member;
    twin.reconfigured.observe(() => this.pacer.noteChange());
    twin.server.serveOpaque = (backend, { cargo }) =>
      new Session(member, backend, this.pacer, this.watch).run(cargo as Request);
  }

  private poll(): void {
    this.poller = setTimeout(async () => {
      if (!this.pacer.isHeld) {
        await this.members.poll().catch((error) => this.fail(error));
        this.account.sample(this.serving);
        this.noteLateness(this.members.late);
        for (const pooler of this.poolers)
          await pooler.poll(this.serving).catch((error) => this.fail(error));
      }
      if (this.closing === null && this.failure === null) this.poll();
    }, POLL_MILLISECONDS);
  }

  /** Records a delay for each real standby that was late for long, and no longer is. */
  private noteLateness(late: readonly Member[]): void {
    const real = performance.now();
    for (const member of late)
      if (!this.lateSince.has(member))
        this.lateSince.set(member, { at: toSeconds(this.now), real });
    for (const [member, since] of this.lateSince) {
      if (late.includes(member)) continue;
      this.lateSince.delete(member);
      if (real - since.real < LEAST_LATENESS_MILLISECONDS) continue;
      const why = `the real ${member.name} was slow to receive WAL`;
      this.pacer.delays.push({ at: since.at, seconds: (real - since.real) / 1000, why });
    }
  }

  private fail(error: Error): void {
    if (this.closing !== null) return;
    this.failure ??= error;
    this.pacer.stop();
  }
}
