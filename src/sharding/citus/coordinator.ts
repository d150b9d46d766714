/** The Citus extension on one server of the coordinator's cluster, with its maintenance daemon. */

import { SERVER_STATES } from '../../postgres/events.ts';
import type { Server } from '../../postgres/server.ts';
import type { RouterProcess } from '../node-connections.ts';
import { recoverTransactions } from '../recovery.ts';
import type { CitusCluster } from './cluster.ts';
import { detectDeadlocks } from './deadlock-detector.ts';
import { CitusSession } from './session.ts';
import { SharedPool } from './worker-connections.ts';

export class Coordinator {
  readonly cluster: CitusCluster;
  readonly server: Server;
  readonly owner: RouterProcess;
  readonly sharedPool: SharedPool;
  readonly sessions = new Set<CitusSession>();
  private readonly tableNumbers = new Map<string, number>();

  /** Loads the extension into `server`, which may be a standby. */
  constructor(cluster: CitusCluster, server: Server) {
    const { host, group, endpoints, settings, context } = server;
    const limit = cluster.settings.sharedPoolSize || settings.max_connections;
    this.cluster = cluster;
    this.server = server;
    this.owner = { host, group, endpoints, random: cluster.sim.random(`citus/${server.name}`) };
    this.sharedPool = new SharedPool(limit, cluster.workers.length);
    server.delegateFor = (backend) => {
      const session = new CitusSession(this, backend);
      this.sessions.add(session);
      return session;
    };
    cluster.workers.forEach((primary, worker) => {
      primary.onChange(() => {
        for (const session of this.sessions) session.disconnect(worker);
      });
    });
    if (server.state === 'primary') this.startMaintenance(cluster.settings.recoveryInterval);
    context.events.state.observe((_, index, state) => {
      if (index === server.index && SERVER_STATES[state] === 'primary') this.startMaintenance(0);
    });
  }

  /** Returns a number that identifies a table in the keys of resource locks. */
  numberOf(table: string): number {
    if (!this.tableNumbers.has(table)) this.tableNumbers.set(table, this.tableNumbers.size);
    return this.tableNumbers.get(table)!;
  }

  /** Starts deadlock detection, and recovery with its first pass after `firstAfter`. */
  private startMaintenance(firstAfter: number): void {
    const { cluster, server, owner } = this;
    const { recoveryInterval: interval, deadlockFactor } = cluster.settings;
    if (interval > 0) {
      const options = { firstAfter, interval, coordinator: server };
      server.host.spawn(recoverTransactions(cluster.database, owner, options), server.group);
    }
    if (deadlockFactor > 0) {
      const every = Math.round(deadlockFactor * server.settings.deadlock_timeout);
      server.host.spawn(detectDeadlocks(cluster, this.sessions, every), server.group);
    }
  }
}
