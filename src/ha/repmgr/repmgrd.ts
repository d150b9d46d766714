/**
 * The repmgrd daemon on each server and on the witness (repmgrd-physical.c). On a standby it polls
 * the primary, retries for a while if there is no reply, and then holds an election. On the primary
 * it only checks that standbys are still connected. A cascaded standby polls its own upstream, and
 * follows the primary if that upstream fails.
 *
 * A former primary that comes back stays a primary, and no other node is notified. All waits
 * advance in one-second steps, as with sleep(). Left out: per-node copies of repmgr.nodes (the
 * model has one table); failover_validation_command; the run time of scripts.
 */
import type { Network } from '../../hardware/network.ts';
import { type Process, SECOND } from '../../kernel/index.ts';
import type { Instance } from '../../replication/instance.ts';
import { Daemon } from '../daemon.ts';
import { type FenceAgent, fencedByAny } from '../fencing/fence-agent.ts';
import type { Leadership } from '../leadership.ts';
import { promoted, stopped, type Waiting } from '../postgres-control.ts';
import { ChildGuard } from './child-guard.ts';
import { type Ballot, elect, type Sibling } from './election.ts';
import { askNode, type Node, type NodeStatus } from './node.ts';
import type { RepmgrSettings } from './settings.ts';

const PROMOTE_CHECK_TIMEOUT = 60 * SECOND;
/** The wait before the walreceiver is killed (disable_wal_receiver). */
const RECEIVER_GRACE = 5 * SECOND;

export interface RepmgrCluster {
  readonly network: Network;
  readonly leadership: Leadership;
  readonly settings: RepmgrSettings;
  /** repmgr.nodes, in the order of their ids. */
  readonly nodes: readonly Node[];
  /** The fencing that `promote_command` applies to the former primary first; empty for none. */
  readonly fenceAgents: readonly FenceAgent[];
}

export class Repmgrd {
  readonly daemon: Daemon;
  private readonly cluster: RepmgrCluster;
  private readonly node: Node;
  /** Degraded monitoring: the node has given up on its primary and searches for any primary. */
  private isDegraded = false;
  private readonly guard: ChildGuard;

  constructor(cluster: RepmgrCluster, node: Node) {
    this.cluster = cluster;
    this.node = node;
    this.guard = new ChildGuard(cluster.settings);
    this.daemon = new Daemon(node.host, (begins) => this.run(begins));
    node.daemon = this.daemon;
  }

  private *run(begins: 'in service' | 'restart'): Process {
    const { sim } = this.cluster.network;
    const { monitor_interval_secs: interval } = this.cluster.settings;
    this.isDegraded = false;
    const phase = sim.random(`servers/${this.node.name}/repmgrd`).uniform();
    if (begins === 'in service') yield sim.hold(Math.round(phase * interval));
    for (;;) {
      const { role, instance } = this.node;
      this.node.isActive = role !== 'starting';
      if (role === 'primary') this.node.isCascaded = false;
      if (role === 'primary') yield* this.watchStandbys(instance!);
      else if (role !== 'starting') yield* this.watchPrimary();
      yield sim.hold(interval);
    }
  }

  private *watchStandbys(instance: Instance): Waiting {
    const { now } = this.cluster.network.sim;
    if (!this.guard.isAlone(instance.senders.length, now) || this.node.isPaused) return;
    this.log('shuts down after having too few standbys for too long');
    yield* stopped(instance);
  }

  private *watchPrimary(): Waiting {
    const { node } = this;
    const { leadership } = this.cluster;
    const status = node.upstream && (yield* this.ask(node.upstream));
    if (isUp(status)) {
      this.isDegraded = false;
      node.upstreamSeenAt = this.cluster.network.sim.now;
      if (status.role === 'primary') node.isCascaded = false;
      if (node.isCascaded) return;
      if (status.role !== 'primary') yield* this.lookForPrimary();
      else if (node.upstream!.instance === leadership.leader) leadership.renew();
    } else if (!this.isDegraded && node.upstream !== null) yield* this.reconnect(node.upstream);
    else if (this.maySwitch && !node.isCascaded) yield* this.lookForPrimary();
  }

  /** Whether this node may switch upstream by itself: a witness always, a standby if automatic. */
  private get maySwitch(): boolean {
    const { role, isPaused } = this.node;
    return role === 'witness' || (this.cluster.settings.failover === 'automatic' && !isPaused);
  }

  /** Makes reconnect_attempts attempts, checking for a new primary's notification between them. */
  private *reconnect(upstream: Node): Waiting {
    const { sim } = this.cluster.network;
    const { reconnect_attempts: attempts, reconnect_interval: interval } = this.cluster.settings;
    const { node } = this;
    this.log(`cannot reach ${upstream.name}`);
    node.notice = null;
    for (let attempt = 1; attempt <= attempts; attempt++) {
      if (isUp(yield* this.ask(upstream))) return;
      const until = sim.now + (attempt < attempts ? interval : 0);
      while (sim.now < until) {
        if (node.notice !== null && node.role !== 'witness')
          return yield* this.followNotification(upstream);
        yield sim.hold(SECOND);
      }
    }
    if (node.role === 'witness') yield* this.awaitPrimary(upstream);
    else if (node.isCascaded) yield* this.leaveFailedStandby();
    else yield* this.failOver(upstream);
  }

  /** Follows the registered primary, if it responds (do_upstream_standby_failover). */
  private *leaveFailedStandby(): Waiting {
    const { nodes, leadership } = this.cluster;
    if (this.maySwitch) yield* this.follow(nodes.find((n) => n.instance === leadership.leader)!);
    else this.isDegraded = true;
  }

  private *failOver(primary: Node): Waiting {
    const { instance, isPaused } = this.node;
    if (isPaused) {
      this.isDegraded = true;
      return;
    }
    const disconnects = this.cluster.settings.standby_disconnect_on_failover;
    if (disconnects) yield* this.disconnect(primary);
    const siblings = this.siblingsOf(primary);
    const result = elect(yield* this.ballot(primary, siblings));
    if (disconnects) instance!.follow(primary.instance);
    this.log(`${RESULTS[result.kind]}: ${result.why}`);
    if (result.kind === 'won') yield* this.promote(primary, siblings);
    else if (result.kind === 'lost') yield* this.awaitPrimary(primary);
    else if (result.kind === 'follow') yield* this.follow(this.find(result.primary!));
    else this.isDegraded = true;
  }

  private siblingsOf(primary: Node): readonly Node[] {
    const { nodes } = this.cluster;
    return nodes.filter((each) => each !== this.node && each.upstream === primary && each.isActive);
  }

  private *ballot(primary: Node, siblings: readonly Node[]): Waiting<Ballot> {
    const { settings, network } = this.cluster;
    const { id, priority, location, instance } = this.node;
    const { lsn } = (yield* this.ask(this.node)) ?? { lsn: 0 };
    const visible: Sibling[] = [];
    for (const node of siblings) {
      const status = yield* this.ask(node);
      if (!isUp(status)) continue;
      const recently = network.sim.now - 2 * settings.monitor_interval_secs;
      visible.push({
        ...{ name: node.name, id: node.id, priority: node.priority, location: node.location },
        ...{ role: status.role, lsn: status.lsn, isWatched: status.isWatched },
        seesPrimary: status.upstreamSeenAt > recently,
        canBeFollowed: node.instance !== null && !instance!.divergedFrom(node.instance),
      });
    }
    const self = { id, priority, location, lsn };
    return { self, location: primary.location, registered: siblings.length, visible, settings };
  }

  /**
   * Stops replication, so that no standby advances past the LSN it reports. If a sibling is still
   * connected at any check, this waits for the full timeout, because repmgr never clears the flag
   * (do_primary_failover).
   */
  private *disconnect(primary: Node): Waiting {
    const { sim } = this.cluster.network;
    const { sibling_nodes_disconnect_timeout: timeout } = this.cluster.settings;
    const instance = this.node.instance!;
    if (instance.receiver?.isRunning) yield sim.hold(RECEIVER_GRACE);
    instance.follow(null);
    let wasConnected = false;
    for (let waited = 0; waited < timeout; waited += SECOND) {
      for (const node of this.siblingsOf(primary)) {
        wasConnected ||= (yield* this.ask(node))?.isReceiving ?? false;
      }
      if (!wasConnected) return;
      yield sim.hold(SECOND);
    }
  }

  /**
   * promote_command: fences if configured, then runs repmgr standby promote, which fails if it
   * finds a primary. Siblings are then notified of this node, or of the former primary if it is
   * back. They are not notified of any other primary that was found.
   */
  private *promote(former: Node, siblings: readonly Node[]): Waiting {
    const { network, leadership } = this.cluster;
    const { node } = this;
    leadership.giveUp();
    if (!(yield* this.fence(former))) {
      this.isDegraded = true;
      return;
    }
    const existing = yield* this.findPrimary();
    if (existing !== null) {
      this.log(`${existing.name} is a primary, so ${node.name} is not promoted`);
      leadership.passTo(leadership.leader);
      this.isDegraded = existing !== former;
      if (this.isDegraded) return;
    } else {
      leadership.passTo(node.instance!);
      if (!(yield* promoted(node.instance!, network.sim.now + PROMOTE_CHECK_TIMEOUT))) {
        this.isDegraded = true;
        return;
      }
      former.isActive = false;
      node.upstream = null;
    }
    const primary = existing ?? node;
    for (const sibling of siblings) yield* this.ask(sibling, primary.name);
  }

  /** Fences a node. Returns false if fencing fails, in which case the script does not promote. */
  private *fence({ name }: Node): Waiting<boolean> {
    const { fenceAgents } = this.cluster;
    if (fenceAgents.length === 0) return true;
    const isFenced = yield* fencedByAny(fenceAgents, this.node.host, name);
    if (!isFenced) this.log(`cannot fence ${name}, so it is not promoted`);
    return isFenced;
  }

  private *findPrimary(): Waiting<Node | null> {
    for (const node of this.cluster.nodes) {
      if (node === this.node || node.instance === null || !node.isActive) continue;
      if ((yield* this.ask(node))?.role === 'primary') return node;
    }
    return null;
  }

  /** Waits for the winner's notification; on timeout, enters degraded monitoring. */
  private *awaitPrimary(former: Node): Waiting {
    const { sim } = this.cluster.network;
    const until = sim.now + this.cluster.settings.primary_notification_timeout;
    while (sim.now < until) {
      if (this.node.notice !== null) return yield* this.followNotification(former);
      yield sim.hold(SECOND);
    }
    this.isDegraded = true;
  }

  private *followNotification(former: Node): Waiting {
    const primary = this.find(this.node.notice!);
    this.node.notice = null;
    if (primary !== former) yield* this.follow(primary);
  }

  private *lookForPrimary(): Waiting {
    const primary = yield* this.findPrimary();
    if (primary !== null) yield* this.follow(primary);
  }

  /** repmgr standby follow. Fails if the standby is past the new primary's fork point. */
  private *follow(primary: Node): Waiting {
    const { instance } = this.node;
    const isPrimary = (yield* this.ask(primary))?.role === 'primary';
    this.isDegraded = !isPrimary || (instance?.divergedFrom(primary.instance!) ?? false);
    if (this.isDegraded) return;
    this.log(`follows ${primary.name}`);
    instance?.follow(primary.instance);
    this.node.upstream = primary;
    this.node.isCascaded = false;
  }

  private *ask(node: Node, notice: string | null = null): Waiting<NodeStatus | null> {
    return yield* askNode(this.cluster.network, this.node.host, node, notice);
  }

  private find(name: string): Node {
    return this.cluster.nodes.find((node) => node.name === name)!;
  }

  private log(text: string): void {
    this.cluster.network.sim.trace.note('repmgrd', `${this.node.name} ${text}`);
  }
}

const RESULTS = {
  won: 'wins the election',
  lost: 'loses the election',
  cancelled: 'cancels the failover',
  follow: 'finds a new primary',
} as const;

type UpStatus = NodeStatus & { readonly role: Sibling['role'] };

function isUp(status: NodeStatus | null): status is UpStatus {
  return status !== null && status.role !== 'starting';
}
