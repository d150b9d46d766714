import type { Host } from '../../hardware/host.ts';
import type { Network } from '../../hardware/network.ts';
import { call, type Service } from '../../hardware/service.ts';
import { type Nanoseconds, type ProcessGroup, SECOND } from '../../kernel/index.ts';
import type { Lsn } from '../../postgres/lsn.ts';
import type { Instance } from '../../replication/instance.ts';
import type { Daemon } from '../daemon.ts';
import type { Waiting } from '../postgres-control.ts';
import { statusOf } from '../remote.ts';

/** connect_timeout, as in every conninfo string in repmgr's documentation. */
const CONNECT_TIMEOUT = 2 * SECOND;

/** The status returned by a node's Postgres. */
export interface NodeStatus {
  /** `starting`: not accepting connections, during either start-up or shutdown. */
  readonly role: 'primary' | 'standby' | 'witness' | 'starting';
  readonly lsn: Lsn;
  /** True if a walreceiver is running. */
  readonly isReceiving: boolean;
  readonly upstreamSeenAt: Nanoseconds;
  /** True if repmgrd is running on the node. */
  readonly isWatched: boolean;
}

export interface NodeOptions {
  readonly name: string;
  readonly id: number;
  readonly priority: number;
  readonly location: string;
  readonly host: Host;
  /** Null for a witness, which is a separate Postgres holding only repmgr's tables. */
  readonly instance: Instance | null;
}

/**
 * A row of repmgr.nodes, plus the shared memory state of repmgr's extension, which other nodes read
 * and write notifications to.
 */
export class Node implements Service<string | null, NodeStatus> {
  readonly name: string;
  readonly id: number;
  readonly priority: number;
  readonly location: string;
  readonly host: Host;
  readonly instance: Instance | null;
  /** The node that this one follows; null on the primary. */
  upstream: Node | null = null;
  /** True if the upstream is registered as a standby. Such a node takes no part in elections. */
  isCascaded = false;
  isActive = true;
  /** True if repmgrd is paused and only monitors. */
  isPaused = false;
  /** The node's repmgrd process. */
  daemon: Daemon | null = null;
  /** When repmgrd last saw the upstream. */
  upstreamSeenAt: Nanoseconds = 0;
  /** The name of the new primary, once it has sent its notification. */
  notice: string | null = null;
  readonly group: ProcessGroup;

  constructor({ name, id, priority, location, host, instance }: NodeOptions) {
    this.name = name;
    this.id = id;
    this.priority = priority;
    this.location = location;
    this.host = host;
    this.instance = instance;
    this.group = instance?.server.group ?? host.newGroup();
  }

  get listening(): boolean {
    return this.instance ? this.instance.server.isRunning : this.host.state !== 'off';
  }

  get role(): NodeStatus['role'] {
    return this.instance ? statusOf(this.instance).role : 'witness';
  }

  /** Replies with the node's status. A non-null `primary` notifies it to follow that node. */
  handle(primary: string | null, respond: (status: NodeStatus) => void): void {
    if (primary !== null) this.notice = primary;
    const { instance, role, upstreamSeenAt, daemon } = this;
    const lsn = instance ? statusOf(instance).lsn : 0;
    const isReceiving = instance?.receiver?.isRunning ?? false;
    respond({ role, lsn, isReceiving, upstreamSeenAt, isWatched: daemon?.isRunning ?? false });
  }
}

/** Queries a node, optionally notifying it of a new primary. Null if it does not reply. */
export function* askNode(
  network: Network,
  from: Host,
  node: Node,
  news: string | null = null,
): Waiting<NodeStatus | null> {
  const reply = yield* call(network, from, node, news, network.sim.now + CONNECT_TIMEOUT);
  return reply.outcome === 'answered' ? reply.answer : null;
}
