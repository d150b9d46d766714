/**
 * pg_autoctl beside each server: once a second it tells the monitor how its Postgres is, and does
 * what it takes to come to the state that the monitor wants (service_keeper.c, fsm_transition.c).
 * Its own state is in a file and survives. Nobody else starts Postgres, and after a boot it is
 * started when the monitor has been heard.
 *
 * Kept: a primary that hears of neither the monitor nor a standby stops itself, and only in the
 * state `primary`. Left out: replication slots of nodes that are away (wal_keep_size is 8 GB), the
 * time of its own queries.
 */
import type { Network } from '../../hardware/network.ts';
import { call } from '../../hardware/service.ts';
import { MILLISECOND, type Nanoseconds, type Process, SECOND } from '../../kernel/index.ts';
import type { Lsn } from '../../postgres/lsn.ts';
import { setReadOnly } from '../../postgres/read-only.ts';
import type { Instance } from '../../replication/instance.ts';
import { Daemon } from '../daemon.ts';
import { WakeUp } from '../patroni/wake-up.ts';
import { promoted, rejoined, started, stopped, type Waiting } from '../postgres-control.ts';
import { statusOf } from '../remote.ts';
import type { Instruction, Monitor, Report } from './monitor.ts';
import type { AutoFailoverSettings } from './settings.ts';
import type { State } from './states.ts';
import { type Action, actionOf, needsOrderFirst, roleIn } from './transitions.ts';

/** PG_AUTOCTL_KEEPER_SLEEP_TIME: between two reports, unless the monitor has news. */
const REPORT_PERIOD = SECOND;
/** pgconnect_timeout. */
const CONNECT_TIMEOUT = 2 * SECOND;
/** How often the process beside the keeper looks whether Postgres runs as it should. */
const SUPERVISION_PERIOD = 100 * MILLISECOND;

export class Keeper {
  readonly daemon: Daemon;
  private state: State;
  /** The last that the monitor said. */
  private instruction: Instruction | null = null;
  private monitorSeenAt: Nanoseconds;
  private standbySeenAt: Nanoseconds;
  /** Postgres is started again if it ends by itself. */
  private isSupervised = true;
  /** Where the primary was when it began to wait for a standby that counts. */
  private target: Lsn | null = null;
  private readonly news: WakeUp;
  private readonly network: Network;
  private readonly monitor: Monitor;
  private readonly instance: Instance;
  private readonly peers: ReadonlyMap<string, Instance>;
  private readonly settings: AutoFailoverSettings;

  constructor(
    network: Network,
    monitor: Monitor,
    instance: Instance,
    peers: ReadonlyMap<string, Instance>,
    settings: AutoFailoverSettings,
  ) {
    const { sim } = network;
    this.network = network;
    this.monitor = monitor;
    this.instance = instance;
    this.peers = peers;
    this.settings = settings;
    this.state = instance.server.inRecovery ? 'secondary' : 'primary';
    this.monitorSeenAt = this.standbySeenAt = sim.now;
    this.news = new WakeUp(sim);
    this.daemon = new Daemon(instance.server.host, (begins) => this.run(begins));
  }

  /** The monitor has a new goal for it. */
  notify(): void {
    this.news.fire();
  }

  private *run(begins: 'in service' | 'restart'): Process {
    const { sim } = this.network;
    const { host, name } = this.instance.server;
    this.isSupervised = begins === 'in service';
    host.spawn(this.supervise(), this.daemon.group);
    const phase = sim.random(`servers/${name}/pg_autoctl`).uniform();
    if (begins === 'in service') yield sim.hold(Math.round(phase * REPORT_PERIOD));
    for (;;) {
      this.news.clear();
      const hasMoved = yield* this.round();
      if (!hasMoved && !this.news.isSet) yield this.news.wait(sim.now + REPORT_PERIOD);
    }
  }

  /** One report and what follows from the answer; whether it has come to another state. */
  private *round(): Waiting<boolean> {
    const report = yield* this.report();
    const { sim } = this.network;
    const { host } = this.instance.server;
    const deadline = sim.now + CONNECT_TIMEOUT;
    const reply = yield* call(this.network, host, this.monitor, report, deadline);
    const isHeard = reply.outcome === 'answered';
    if (isHeard) {
      this.instruction = reply.answer;
      this.monitorSeenAt = sim.now;
    }
    const goal = isHeard ? reply.answer.goal : this.isCutOff() ? 'demote_timeout' : this.state;
    if (goal !== this.state) return yield* this.reach(goal);
    if (isHeard) yield* this.maintain();
    return false;
  }

  /** While Postgres starts, the keeper waits for it and is silent. */
  private *report(): Waiting<Report> {
    const { server, changed, senders } = this.instance;
    while (server.state === 'starting') yield changed.wait();
    const isRunning = server.state === 'primary' || server.state === 'hot standby';
    const { lsn, timeline } = isRunning ? statusOf(this.instance) : { lsn: 0, timeline: 0 };
    const hasStandby = senders.length > 0;
    return { name: server.name, state: this.state, isRunning, lsn, timeline, hasStandby };
  }

  /** The monitor is gone, and every standby too: others may have chosen somebody else. */
  private isCutOff(): boolean {
    if (this.state !== 'primary') return false;
    const { now } = this.network.sim;
    const { network_partition_timeout: timeout } = this.settings;
    if (this.instance.senders.length > 0) this.standbySeenAt = now;
    return now - this.monitorSeenAt > timeout && now - this.standbySeenAt > timeout;
  }

  private *reach(goal: State): Waiting<boolean> {
    const action = actionOf(this.state, goal);
    if (action === null) return false;
    if (needsOrderFirst(this.state, goal)) yield* this.maintain();
    this.isSupervised = false;
    const isDone = yield* this.carryOut(action);
    if (isDone) this.state = goal;
    this.isSupervised = roleIn(this.state) !== 'stopped';
    return isDone;
  }

  private *carryOut(action: Action): Waiting<boolean> {
    const { instance } = this;
    const { server, syncRep } = instance;
    switch (action) {
      case 'nothing':
        return true;
      case 'stop':
        yield* stopped(instance);
        return true;
      case 'start':
        return yield* started(instance, 'primary', null);
      case 'disable synchronous replication':
        syncRep.configure('');
        return true;
      case 'enable synchronous replication':
        return yield* this.enableSynchronousReplication();
      case 'rejoin':
        return yield* this.rejoin();
      case 'follow the primary':
        instance.follow(this.peer(this.instruction?.primary));
        return true;
      case 'promote read-only':
        setReadOnly(server, true);
        syncRep.configure('');
        return yield* promoted(instance);
      case 'accept writes':
        setReadOnly(server, false);
        return true;
      case 'promote':
        syncRep.configure('');
        return yield* promoted(instance);
      case 'stand alone':
        yield* stopped(instance);
        syncRep.configure('');
        return yield* started(instance, 'standby', null);
      case 'fetch missing WAL':
        return yield* this.fetch();
    }
  }

  private peer(name: string | null | undefined): Instance | null {
    return this.peers.get(name ?? '') ?? null;
  }

  private *rejoin(): Waiting<boolean> {
    const primary = this.peer(this.instruction?.primary);
    if (primary?.server.state !== 'primary') return false;
    const error = yield* rejoined(this.instance, primary, { rewind: true, copy: true });
    if (error === null) this.instance.syncRep.configure('');
    return error === null;
  }

  /** The setting comes first: commits wait from here on, whether or not anybody is there. */
  private *enableSynchronousReplication(): Waiting<boolean> {
    const { syncRep, server, senders } = this.instance;
    const names = this.instruction!.synchronousStandbyNames;
    if (syncRep.setting !== names) syncRep.configure(names);
    if (names === '') return true;
    const standbys = senders.filter(
      (sender) =>
        'streaming' in sender && sender.streaming && names.includes(`"${sender.applicationName}"`),
    );
    if (standbys.length === 0) return false;
    this.target ??= server.wal.flushed.value;
    yield* server.checkpointer.finished(server.checkpointer.request());
    if (!standbys.some(({ flush }) => flush >= this.target!)) return false;
    this.target = null;
    return true;
  }

  /** From the standby that has most, up to where that was. */
  private *fetch(): Waiting<boolean> {
    const source = this.peer(this.instruction?.furthest);
    if (source === null) return true;
    const { server } = this.instance;
    const end = statusOf(source).lsn;
    this.instance.follow(source);
    while (server.isRunning && statusOf(this.instance).lsn < end) {
      yield this.network.sim.hold(SECOND);
    }
    return server.isRunning;
  }

  /** Postgres runs in every state in which it has to, and in no other. */
  private *maintain(): Waiting {
    const role = roleIn(this.state);
    const { server } = this.instance;
    if (role === 'stopped') return yield* stopped(this.instance);
    this.isSupervised = true;
    if (!server.isRunning) yield* started(this.instance, role, this.instance.upstream);
  }

  private *supervise(): Process {
    const { server, changed } = this.instance;
    for (;;) {
      yield changed.wait();
      if (server.isRunning || !this.isSupervised) continue;
      yield this.network.sim.hold(SUPERVISION_PERIOD);
      const role = roleIn(this.state);
      if (this.isSupervised && role !== 'stopped') {
        this.instance.start(role, this.instance.upstream);
      }
    }
  }
}
