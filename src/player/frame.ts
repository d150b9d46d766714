/** Records the state of a running world as frames, without changing the run. */

import { managerOf } from '../components/managers/catalog.ts';
import { isDown, type Program } from '../faults/world.ts';
import { clusterWithoutLeader } from '../ha/events.ts';
import { SECOND } from '../kernel/time.ts';
import { groupsOfSessions } from '../measure/observed.ts';
import { SYNC_REP } from '../postgres/waits.ts';
import type { Instance } from '../replication/instance.ts';
import type { World } from '../run/build/world.ts';
import type { Scenario } from '../scenario/model.ts';
import { watchFaults } from './faults/lasting.ts';
import { CommitSampler } from './frame-commit.ts';
import type { ClientFrame, Frame, LeaseFrame, PoolFrame, ServerFrame } from './frame-model.ts';
import { QuerySampler } from './frame-query.ts';
import { quorumsOf } from './frame-quorums.ts';
import { CommitRisk } from './frame-risk.ts';
import { ClientRoutes } from './frame-routes.ts';
import { horizonOf, isWritable, stateOf, streamOf } from './frame-servers.ts';
import { LongTransactions } from './frame-transactions.ts';
import { watchMessages } from './inside/messages.ts';
import { recordViews } from './inside/recorders.ts';
import { type LiveMetric, liveMetric } from './lessons/live-metric.ts';
import type { RunRequest } from './protocol.ts';

export type { Frame };

/** Running totals by client group or server. Rates are differences between two of them. */
interface Totals {
  readonly at: number;
  readonly acknowledged: number[];
  readonly errors: number[];
  readonly cancelled: number[];
  readonly statements: number[];
  readonly inserted: number[];
}

/** The parts of a frame that are recorded only on request. */
type Extras = Pick<RunRequest, 'headline' | 'views' | 'message'>;

/** Create the recorder before the world runs, and call `frame` between steps of `sim.run`. */
export class FrameRecorder {
  private readonly world: World;
  private readonly instances: readonly Instance[];
  private readonly daemons: readonly (readonly [string, Omit<Program, 'restart'>])[];
  private readonly groupOf: Int32Array;
  private readonly risk: CommitRisk;
  private readonly routes: ClientRoutes;
  private readonly scenario: Scenario;
  private readonly commits: CommitSampler;
  private readonly queries: QuerySampler | undefined;
  private readonly headline: LiveMetric | null;
  private readonly views: ((frame: Frame) => Frame['inside']) | null;
  private readonly message: (() => Frame['message']) | null;
  private readonly begunFaults: () => Frame['faults'];
  private readonly transactions: LongTransactions;
  /** The latencies of recently acknowledged transactions by client group, oldest first. */
  private readonly latencies: number[][];
  private readonly totals: Omit<Totals, 'inserted'>;
  /** The totals at earlier frames, back to the newest that is at least a second old. */
  private readonly history: Totals[];
  private readonly leaders: { server: number; renewedAt: number }[];
  private readonly checkpointing = new Set<number>();
  private previous: Frame | null = null;

  constructor(world: World, scenario: Scenario, { headline, views = [], message }: Extras = {}) {
    const { observed, cluster, sim } = world;
    const agent = managerOf(scenario).manager?.agent;
    const agents = [...(cluster.manager?.agents ?? [])];
    this.world = world;
    this.instances = [...cluster.instances.values()];
    this.daemons = [
      ...world.daemons,
      ...agents.map(([name, each]) => [`${name}.${agent}`, each] as const),
    ];
    this.groupOf = groupsOfSessions(observed.groups);
    this.risk = new CommitRisk(world);
    this.routes = new ClientRoutes(world);
    this.latencies = observed.groups.map(() => []);
    this.scenario = scenario;
    this.commits = new CommitSampler(world);
    this.queries = observed.sharded && new QuerySampler(observed, observed.sharded);
    this.headline = headline === undefined ? null : liveMetric(observed, headline);
    this.views = views.length > 0 ? recordViews(world, scenario, views) : null;
    this.message = message === undefined ? null : watchMessages(world, message);
    this.begunFaults = watchFaults(world);
    this.transactions = new LongTransactions(world);
    this.totals = {
      at: sim.now,
      acknowledged: observed.groups.map(() => 0),
      errors: observed.groups.map(() => 0),
      cancelled: this.instances.map(() => 0),
      statements: this.instances.map(() => 0),
    };
    this.history = [this.copyTotals()];
    this.leaders = [observed.initialLeader, ...(observed.otherLeaders ?? [])]
      .filter((server) => server >= 0)
      .map((server) => ({ server, renewedAt: sim.now }));
    this.observeCounts();
    this.observeLeaders();
  }

  frame(): Frame {
    const { sim } = this.world;
    const { history } = this;
    while (history.length > 1 && history[1]!.at <= sim.now - SECOND) history.shift();
    const servers = this.instances.map((each) => this.serverFrame(each));
    const clients = this.clientFrames();
    history.push(this.copyTotals());
    const faults = this.faultState();
    const quorums = quorumsOf(this.world, this.scenario, faults);
    const frame: Frame = {
      at: sim.now,
      tps: sum(clients.map(({ tps }) => tps)),
      errorsPerSecond: sum(clients.map(({ errorsPerSecond }) => errorsPerSecond)),
      isSplitBrain: servers.some(({ isSplitBrain }) => isSplitBrain),
      servers,
      clients,
      pools: poolsOf(this.world),
      leases: this.leaseFrames(),
      latency: latencyOf(this.latencies.flat()),
      quorums,
      commit: this.commits.sample(quorums),
      query: this.queries?.sample() ?? null,
      headline: null,
      faults: this.begunFaults(),
      ...faults,
      ...this.transactions.poll(),
      ...this.risk.count(),
    };
    this.previous = {
      ...frame,
      headline: this.headline?.(frame) ?? null,
      ...(this.views && { inside: this.views(frame) }),
      ...(this.message && { message: this.message() }),
    };
    return this.previous;
  }

  private faultState(): Pick<Frame, 'hosts' | 'daemons' | 'cuts' | 'slowPaths' | 'slowDisks'> {
    const { network } = this.world;
    const paths = network.usedPaths();
    return {
      hosts: Object.fromEntries(
        network.hosts.flatMap(({ name, state }) => (state === 'up' ? [] : [[name, state]])),
      ),
      daemons: Object.fromEntries(
        this.daemons.flatMap(([name, daemon]): [string, 'down' | 'paused'][] => {
          if (isDown(daemon)) return [[name, 'down']];
          return daemon.group.frozen ? [[name, 'paused']] : [];
        }),
      ),
      cuts: paths.flatMap(({ isCut, from, to }) => (isCut ? [[from.name, to.name] as const] : [])),
      slowPaths: paths.flatMap(({ impairment, from, to }) =>
        impairment ? [{ from: from.name, to: to.name, ...impairment }] : [],
      ),
      slowDisks: network.hosts.filter(({ disk }) => disk.isDegraded).map(({ name }) => name),
    };
  }

  /** Converts an increase since the oldest totals of `history` to a rate per second. */
  private rate(increase: number): number {
    const elapsed = this.world.sim.now - this.history[0]!.at;
    return elapsed > 0 ? (increase * SECOND) / elapsed : 0;
  }

  private observeCounts(): void {
    const { workload, postgres } = this.world.observed;
    const { totals, groupOf, checkpointing } = this;
    const counter = (counts: number[]) => (_at: number, session: number) => {
      const group = groupOf[session] ?? -1;
      if (group >= 0) counts[group]!++;
    };
    workload.acknowledged.observe(counter(totals.acknowledged));
    workload.acknowledged.observe((_at, session, _name, latency) =>
      this.latencies[groupOf[session] ?? -1]?.push(latency),
    );
    postgres.statementProbes.push({
      begin: ({ server }) => totals.statements[server.index]!++,
      end: () => {},
    });
    workload.failed.observe(counter(totals.errors));
    workload.unknown.observe(counter(totals.errors));
    workload.idleConnectionFailed.observe(counter(totals.errors));
    postgres.recoveryConflict.observe((_at, server) => totals.cancelled[server]!++);
    postgres.checkpoint.observe((_at, server) => checkpointing.add(server));
    postgres.checkpointCompleted.observe((_at, server) => checkpointing.delete(server));
    postgres.state.observe((_at, server) => {
      if (!this.instances[server]!.server.isRunning) checkpointing.delete(server);
    });
  }

  private observeLeaders(): void {
    const { ha, clusterOf } = this.world.observed;
    const { leaders } = this;
    const clusters = leaders.map(({ server }) => clusterOf[server]);
    ha.leaderKey.observe((at, server) => {
      const index = server < 0 ? clusterWithoutLeader(server) : clusters.indexOf(clusterOf[server]);
      leaders[index] = { server, renewedAt: at };
    });
    ha.renewed.observe((at, server) => {
      for (const leader of leaders) if (leader.server === server) leader.renewedAt = at;
    });
  }

  private copyTotals(): Totals {
    const inserted = this.instances.map(({ server }) => server.wal.insertLsn);
    return { inserted, ...structuredClone(this.totals), at: this.world.sim.now };
  }

  private serverFrame(instance: Instance): ServerFrame {
    const { server } = instance;
    const { name, index, wal, inRecovery } = server;
    const { clusterOf } = this.world.observed;
    const isRival = ({ server: other }: Instance) =>
      other !== server && clusterOf[other.index] === clusterOf[index] && isWritable(other);
    const since = this.history[0]!;
    const cancelled = this.totals.cancelled[index]!;
    return {
      name,
      state: stateOf(server),
      role: inRecovery ? 'standby' : 'primary',
      isSplitBrain: isWritable(server) && this.instances.some(isRival),
      timeline: wal.branch.timeline,
      inserted: wal.insertLsn,
      flushed: wal.flushed.value,
      replayed: inRecovery ? instance.replay.position.value : null,
      stream: streamOf(instance),
      isAdvancing: wal.insertLsn > (this.previous?.servers[index]?.inserted ?? wal.insertLsn),
      horizon: horizonOf(server, this.world),
      deadTuples: sum(
        server.storage.tables.map(({ heap }, at) => heap.dead * server.deadShare(at)),
      ),
      connections: server.backends.size,
      statementsPerSecond: this.rate(this.totals.statements[index]! - since.statements[index]!),
      walPerSecond: this.rate(Math.max(0, wal.insertLsn - since.inserted[index]!)),
      waitingCommits: [...server.backends].filter(({ wait }) => wait.is(SYNC_REP)).length,
      isCheckpointing: this.checkpointing.has(index),
      cancelled,
      hasJustCancelled: cancelled > since.cancelled[index]!,
    };
  }

  private clientFrames(): ClientFrame[] {
    const { observed } = this.world;
    const since = this.history[0]!;
    for (const [i, recent] of this.latencies.entries())
      recent.splice(0, recent.length - (this.totals.acknowledged[i]! - since.acknowledged[i]!));
    const routes = this.routes.sample();
    return observed.groups.map(({ options, queueLength }, i) => ({
      name: options.name,
      tps: this.rate(this.totals.acknowledged[i]! - since.acknowledged[i]!),
      errorsPerSecond: this.rate(this.totals.errors[i]! - since.errors[i]!),
      latency: latencyOf(this.latencies[i]!),
      queued: queueLength,
      routes: routes[i]!,
    }));
  }

  private leaseFrames(): LeaseFrame[] {
    return this.leaders.map(({ server, renewedAt }) => {
      const holder = this.instances[server]?.server.name ?? null;
      // A promoted remote replica leads without a key in the DCS.
      const isUnmanaged = this.scenario.servers.get(holder ?? '')?.isUnmanaged;
      const ttl = isUnmanaged ? null : this.world.observed.leaderTtl;
      return { holder, ttl, expiresAt: ttl === null || server < 0 ? null : renewedAt + ttl };
    });
  }
}

function latencyOf(latencies: readonly number[]): Frame['latency'] {
  if (latencies.length === 0) return null;
  const sorted = Float64Array.from(latencies).sort();
  const quantile = (share: number) => sorted[Math.ceil(share * sorted.length) - 1]!;
  const mean = sorted.reduce((sum, each) => sum + each, 0) / sorted.length;
  return { mean, p50: quantile(0.5), p99: quantile(0.99) };
}

function poolsOf(world: World): PoolFrame[] {
  return world.view('SHOW POOLS').flatMap(({ pooler: name, rows: [head, ...rows] }) => {
    if (!head || !name) return [];
    const total = (column: string) => sum(rows.map((row) => Number(row[head.indexOf(column)])));
    const [active, waiting] = [total('sv_active'), total('cl_waiting')];
    return [{ name, active, idle: total('sv_idle') + total('sv_used'), waiting }];
  });
}

function sum(values: readonly number[]): number {
  return values.reduce((total, each) => total + each, 0);
}
