/**
 * The monitor: a separate Postgres that tracks each node's state and assigns the next one. It
 * decides whenever a keeper reports (`decide.ts`), and runs periodic health checks.
 *
 * Modelled: health check rounds with retries (health_check_worker.c), the node table, which
 * survives a restart, and notification of new goals. Left out: the duration of the monitor's
 * transactions, and a standby for the monitor.
 */
import type { Host } from '../../hardware/host.ts';
import type { Network } from '../../hardware/network.ts';
import type { Service } from '../../hardware/service.ts';
import { type Process, Signal } from '../../kernel/index.ts';
import type { Instance } from '../../replication/instance.ts';
import { Daemon } from '../daemon.ts';
import type { Leadership } from '../leadership.ts';
import type { Waiting } from '../postgres-control.ts';
import { ask } from '../remote.ts';
import { decide } from './decide.ts';
import type { Assignment } from './group.ts';
import type { AutoFailoverSettings } from './settings.ts';
import { isStable, type NodeRecord, type State, takesWrites } from './states.ts';
import { performSwitchover } from './switchover.ts';

/** A keeper's report on its node (node_active). */
export interface Report {
  readonly name: string;
  readonly state: State;
  readonly isRunning: boolean;
  /** 0 if unknown. */
  readonly lsn: number;
  readonly timeline: number;
  /** True if pg_stat_replication has a row. */
  readonly hasStandby: boolean;
}

/** The monitor's reply, including the values that a keeper would query next. */
export interface Instruction {
  readonly goal: State;
  readonly synchronousStandbyNames: string;
  /** The current or designated primary. */
  readonly primary: string | null;
  /** The other standby with the most WAL. */
  readonly furthest: string | null;
}

export interface MonitorOptions {
  readonly host: Host;
  readonly settings: AutoFailoverSettings;
  readonly instances: ReadonlyMap<string, Instance>;
  /** The node records at the start of the run. */
  readonly nodes: readonly NodeRecord[];
}

export class Monitor implements Service<Report, Instruction> {
  readonly host: Host;
  readonly daemon: Daemon;
  /** Called when the notification of a new goal reaches a node. */
  onNotification: (name: string) => void = () => {};
  private nodes: readonly NodeRecord[];
  private startedAt = Number.NEGATIVE_INFINITY;
  private readonly network: Network;
  private readonly leadership: Leadership;
  private readonly options: MonitorOptions;

  constructor(network: Network, leadership: Leadership, options: MonitorOptions) {
    this.network = network;
    this.leadership = leadership;
    this.options = options;
    this.host = options.host;
    this.nodes = options.nodes;
    this.daemon = new Daemon(options.host, (begins) => this.checkHealth(begins));
  }

  get group() {
    return this.daemon.group;
  }

  get listening(): boolean {
    return this.daemon.isRunning;
  }

  handle(report: Report, respond: (answer: Instruction) => void): void {
    const { now } = this.network.sim;
    const { name, state, isRunning, hasStandby } = report;
    const isStalled = state === 'primary' && !hasStandby;
    this.change(name, (node) => ({
      ...node,
      reported: state,
      isRunning,
      lsn: report.lsn || node.lsn,
      timeline: report.timeline || node.timeline,
      reportedAt: now,
      changedAt: node.reported === state ? node.changedAt : now,
      stalledSince: isStalled ? (node.stalledSince ?? now) : null,
    }));
    const { startedAt } = this;
    const { settings } = this.options;
    const assignments = decide(this.nodes, name, { now, settings, startedAt });
    for (const each of assignments) this.assign(each);
    this.announce(assignments);
    if (name === this.leader && takesWrites(state) && isRunning) this.leadership.renew();
    respond(this.instructionFor(name));
  }

  /** Starts a switchover to `to`, or to the election winner if `to` is null. */
  switchOver(to: string | null): void {
    const { instances } = this.options;
    const command = performSwitchover(this.nodes, to);
    if (!this.listening || 'refused' in command) return;
    for (const [name, preference] of command.preferences) {
      this.change(name, (node) => ({
        ...node,
        candidatePriority: node.candidatePriority + preference,
      }));
    }
    const chosen = command.assignments.find(({ goal }) => goal === 'prepare_promotion');
    this.leadership.switchOver(chosen ? instances.get(chosen.node)! : null);
    for (const each of command.assignments) this.assign(each);
  }

  private get leader(): string {
    return this.leadership.leader.server.name;
  }

  private change(name: string, to: (node: NodeRecord) => NodeRecord): void {
    this.nodes = this.nodes.map((node) => (node.name === name ? to(node) : node));
  }

  private assign({ node: name, goal, why }: Assignment): void {
    const { sim } = this.network;
    this.change(name, (node) => ({ ...node, goal, changedAt: sim.now }));
    sim.trace.note('pg_auto_failover', `${name} is assigned state ${goal}: ${why}`);
    const path = this.network.path(this.host, this.options.instances.get(name)!.server.host);
    if (!path.open) return;
    const notify = function* (monitor: Monitor): Process {
      yield sim.hold(path.draw());
      if (path.open) monitor.onNotification(name);
    };
    sim.spawn(notify(this));
  }

  private announce(assignments: readonly Assignment[]): void {
    const chosen = assignments.find(
      ({ goal }) => goal === 'fast_forward' || goal === 'prepare_promotion',
    );
    const isGivenUp = assignments.some(
      ({ node, goal }) => node === this.leader && goal === 'draining',
    );
    const isNew = chosen !== undefined && chosen.node !== this.leader;
    if (isGivenUp || isNew) this.leadership.giveUp();
    if (!chosen) return;
    this.leadership.passTo(this.options.instances.get(chosen.node)!);
    for (const { name, candidatePriority } of this.options.nodes)
      this.change(name, (node) => ({ ...node, candidatePriority }));
  }

  private instructionFor(name: string): Instruction {
    const { goal } = this.nodes.find((node) => node.name === name)!;
    const primary = this.nodes.find((node) => takesWrites(node.goal)) ?? null;
    let furthest: NodeRecord | null = null;
    for (const node of this.nodes) {
      if (node.name === name || !isStable(node, 'report_lsn')) continue;
      if (furthest === null || node.lsn > furthest.lsn) furthest = node;
    }
    return {
      goal,
      synchronousStandbyNames: this.synchronousStandbyNames(name),
      primary: primary?.name ?? null,
      furthest: furthest?.name ?? null,
    };
  }

  /** The setting for this node as primary (node_active_protocol.c: synchronous_standby_names). */
  synchronousStandbyNames(name: string): string {
    const { instances, settings } = this.options;
    const standbys = this.nodes.filter((node) => node.name !== name && node.replicationQuorum);
    const isPair = this.nodes.length === 2;
    const counts = isPair ? standbys.filter(({ goal }) => goal === 'secondary') : standbys;
    const self = this.nodes.find((node) => node.name === name)!;
    if (counts.length === 0 || (!isPair && isStable(self, 'wait_primary'))) return '';
    const names = counts.map((node) => `"${instances.get(node.name)!.applicationName}"`);
    const needed = isPair ? 1 : Math.max(1, settings.number_sync_standbys);
    return `ANY ${needed} (${names.join(', ')})`;
  }

  /** The health check loop. After a restart, every node's health is unknown. */
  private *checkHealth(begins: 'in service' | 'restart'): Process {
    const { sim } = this.network;
    const { health_check_period: period } = this.options.settings;
    if (begins === 'in service') {
      yield sim.hold(Math.round(sim.random('pg_auto_failover').uniform() * period));
    } else {
      this.startedAt = sim.now;
      this.nodes = this.nodes.map((node) => ({ ...node, health: 'unknown' }));
    }
    const done = new Signal(sim);
    for (;;) {
      const began = sim.now;
      let open = this.nodes.length;
      const check = function* (monitor: Monitor, name: string): Process {
        yield* monitor.check(name);
        if (--open === 0) done.fire();
      };
      for (const { name } of this.nodes) this.host.spawn(check(this, name), this.group);
      yield done.wait();
      yield sim.holdUntil(began + period);
    }
  }

  private *check(name: string): Waiting {
    const { sim } = this.network;
    const { settings, instances } = this.options;
    const { health_check_max_retries: retries, health_check_retry_delay: delay } = settings;
    const instance = instances.get(name)!;
    let health: 'good' | 'bad' = 'bad';
    for (let tries = 0; tries <= retries && health === 'bad'; tries++) {
      const deadline = sim.now + settings.health_check_timeout;
      const status = yield* ask(this.network, this.host, instance, deadline);
      if (status !== null && status.role !== 'starting') health = 'good';
      else yield sim.hold(delay);
    }
    this.change(name, (node) => ({ ...node, health, healthCheckedAt: sim.now }));
  }
}
