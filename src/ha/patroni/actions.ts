/**
 * What an agent does to its Postgres. Whatever takes long runs beside the loop (`executor.ts`); a
 * demotion that must not wait holds the loop up until Postgres has stopped.
 *
 * Source: patroni/ha.py, patroni/postgresql/__init__.py: start, follow, promote.
 */
import { SECOND } from '../../kernel/index.ts';
import type { Instance } from '../../replication/instance.ts';
import { promoted, stopped, type Waiting } from '../postgres-control.ts';
import type { PatroniAgent } from './agent.ts';
import type { Callback } from './callbacks.ts';
import { type ClusterView, cloneSources } from './cluster.ts';
import type { BeforePromotion, DemoteMode, Outcome } from './decision.ts';
import { demote, releaseKey } from './demote.ts';
import { DEMOTIONS } from './demotion.ts';
import { nodeToFollow } from './recover.ts';
import { released } from './release.ts';

/** How often an agent looks whether Postgres has started (wait_for_startup). */
const START_POLL = SECOND;
/** After a pg_basebackup that has failed (bootstrap.py:basebackup). */
const BACKUP_PAUSE = 5 * SECOND;
/** pg_ctl_timeout: how long a start is waited for that has no limit of its own. */
const START_PATIENCE = 60 * SECOND;

export class Actions {
  private readonly agent: PatroniAgent;

  constructor(agent: PatroniAgent) {
    this.agent = agent;
  }

  *carryOut(outcome: Exclude<Outcome, { kind: 'lead' }>, view: ClusterView | null): Waiting {
    const { agent } = this;
    const { executor, instance, watchdog } = agent;
    switch (outcome.kind) {
      case 'promote':
        return yield* this.promote(outcome.before);
      case 'demote':
        return yield* this.demote(outcome.mode);
      case 'follow':
        return instance.follow(this.instanceOf(outcome.leader));
      case 'start':
        return this.start(outcome.role, outcome.leader);
      case 'crash recovery':
        watchdog.disable();
        return executor.run('crash recovery', this.recoverFromCrash());
      case 'rewind':
        return executor.run('pg_rewind', this.rewind(outcome.leader));
      case 'reinitialize':
        return executor.run('reinitialize', this.reinitialize(outcome.sources));
      case 'release':
        return yield* this.release();
      case 'cancel promotion':
        return executor.cancel();
      case 'nothing':
        return this.keepNames(view);
    }
  }

  private instanceOf(name: string | null): Instance | null {
    return name === null ? null : (this.agent.peers.get(name)?.instance ?? null);
  }

  /** Whom this member follows in a view of the cluster. */
  private upstreamIn(view: ClusterView | null): Instance | null {
    const { name, options } = this.agent;
    return view && this.instanceOf(nodeToFollow({ me: name, tags: options.tags }, view));
  }

  private *promote(before: BeforePromotion | null): Waiting {
    const { agent } = this;
    if (before) {
      if (before.writeSync && (yield* agent.dcs.writeSync(before.writeSync, true)) !== true) return;
      agent.instance.syncRep.configure(before.synchronousStandbyNames);
    }
    agent.watchdog.activate();
    agent.failsafe.forget();
    agent.executor.run('promote', this.promotion());
  }

  /** First what must be done before: if that fails, the key is given away in the next cycle. */
  private *promotion(): Waiting {
    const { agent } = this;
    const { instance, network } = agent;
    if (!(yield* agent.options.prePromote(agent))) {
      agent.memory.prePromoteFailed = true;
      return;
    }
    yield agent.options.python.runs(1); // pg_ctl promote
    agent.events.promoting.emit(agent.options.index);
    agent.call('on_role_change');
    const deadline = network.sim.now + agent.settings.loop_wait;
    if (yield* promoted(instance, deadline)) instance.server.checkpointer.request();
  }

  private *demote(mode: DemoteMode): Waiting {
    const { agent } = this;
    if (agent.executor.action?.startsWith('starting')) agent.executor.cancel();
    const mayLeaveLoop = !agent.behaviour.demotesInLoop && agent.executor.action === null;
    const isBeside = DEMOTIONS[mode].besideLoop || (mode === 'offline' && mayLeaveLoop);
    if (isBeside) agent.executor.run('demote', demote(agent, mode));
    else yield* demote(agent, mode);
  }

  /** As a standby of who leads now; where a rewind comes first, the next cycle decides. */
  *startAfterDemotion(view: ClusterView | null, besideLoop: boolean): Waiting {
    const { agent } = this;
    const upstream = this.upstreamIn(view);
    if (besideLoop) {
      return agent.executor.run('starting after demotion', this.starting('standby', upstream));
    }
    const leader = view?.leader?.name ?? agent.name;
    const other = leader === agent.name ? null : this.instanceOf(leader);
    const rewinds = agent.settings.use_pg_rewind && other && agent.instance.divergedFrom(other);
    if (!rewinds) yield* this.starting('standby', upstream);
  }

  private start(role: 'primary' | 'replica', leader: string | null): void {
    const { executor, instance, memory, watchdog } = this.agent;
    memory.recovering = true;
    if (role === 'primary') {
      executor.run('starting primary after failure', this.starting('primary', null));
      return;
    }
    watchdog.disable();
    instance.syncRep.configure('');
    executor.run('restarting after failure', this.starting('standby', this.instanceOf(leader)));
  }

  /** Until Postgres runs, or does not, or the patience is over. */
  private *starting(
    role: 'primary' | 'standby',
    upstream: Instance | null,
    callback: Callback = this.agent.demoted ? 'on_role_change' : 'on_start',
  ): Waiting {
    const { agent } = this;
    const { instance, network, settings } = agent;
    instance.start(role, upstream);
    agent.demoted = false;
    const patience = agent.leads ? settings.primary_start_timeout : START_PATIENCE;
    const deadline = network.sim.now + patience;
    do yield network.sim.hold(START_POLL);
    while (instance.server.state === 'starting' && network.sim.now < deadline);
    if (instance.server.isRunning) agent.call(callback);
  }

  /** `patronictl restart`: a fast shutdown and a start in the same role. */
  *restart(): Waiting {
    const { executor, memory } = this.agent;
    yield* executor.lock.acquire();
    if (executor.action === null) {
      memory.recovering = true;
      executor.run('restart', this.restarting());
    }
    executor.lock.release();
  }

  private *restarting(): Waiting {
    const { instance, memory } = this.agent;
    const role = instance.server.inRecovery ? 'standby' : 'primary';
    yield* released(this.agent);
    yield* stopped(this.agent.instance);
    yield* this.starting(role, role === 'standby' ? instance.upstream : null, 'on_restart');
    memory.wantsNoSync = false;
  }

  /** `patronictl reinit`: a new copy, which the leader refuses. */
  *reinit(): Waiting {
    const { executor, dcs, name } = this.agent;
    yield* executor.lock.acquire();
    const view = yield* dcs.cluster();
    const refusal = view?.leader == null ? 'Cluster has no leader' : 'I am the leader';
    if (view?.leader && view.leader.name !== name) {
      executor.run('reinitialize', this.reinitialize(cloneSources(view, name)));
    } else this.agent.refuse(`${refusal}, can not reinitialize`);
    executor.lock.release();
  }

  private *release(): Waiting {
    const { agent } = this;
    const { memory } = agent;
    if (memory.prePromoteFailed) memory.keyReleasedAt = agent.now;
    memory.prePromoteFailed = false;
    if (!agent.instance.server.isRunning) agent.watchdog.disable();
    yield* releaseKey(agent, null);
  }

  /** Single-user mode: redo, a checkpoint, and a clean stop. */
  private *recoverFromCrash(): Waiting {
    const { instance, memory } = this.agent;
    const { server } = instance;
    yield* server.redo();
    server.checkpointer.follow(server.wal.insertLsn);
    server.enter('shut down');
    memory.crashRecoveryDone = true;
  }

  /** The next cycle starts what has been rewound. */
  private *rewind(leader: string): Waiting {
    const { instance, memory } = this.agent;
    const source = this.instanceOf(leader);
    if (!source) return;
    yield* stopped(this.agent.instance);
    const { state } = source.server;
    const error = state === 'primary' ? yield* instance.rewind(source) : 'it is not a primary';
    if (error !== null) memory.rewindFailed = true;
  }

  /** Any one of the sources. After two failures there are no data, and the next cycle decides. */
  private *reinitialize(sources: readonly string[]): Waiting {
    const { instance, memory, network, dcs, random } = this.agent;
    const which = sources.length > 1 ? random.integer(0, sources.length - 1) : 0;
    const source = this.instanceOf(sources[which] ?? null);
    if (instance.server.isRunning) instance.server.crash();
    if (!source) return;
    if ((yield* instance.copyFrom(source)) !== null) {
      yield network.sim.hold(BACKUP_PAUSE);
      if ((yield* instance.copyFrom(source)) !== null) return;
    }
    memory.rewindFailed = false;
    yield* this.starting('standby', this.upstreamIn(yield* dcs.cluster()));
  }

  /** A standby waits for nobody: names are the primary's. */
  private keepNames(view: ClusterView | null): void {
    const { instance, settings } = this.agent;
    if (settings.synchronous_mode === 'off' || !view || !instance.server.inRecovery) return;
    if (instance.syncRep.setting !== '') instance.syncRep.configure('');
  }
}
