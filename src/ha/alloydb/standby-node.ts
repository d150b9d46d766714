/**
 * AlloyDB's failover from the active node to the standby node (AlloyDB documentation, "High
 * availability overview"). The successor continues from the end of the regional log, which fences
 * the former active node. Read pool nodes follow the successor and are never promoted.
 * The instance has one address, which leads only to the active node.
 */
import type { Distribution } from '../../kernel/index.ts';
import type { Instance } from '../../replication/instance.ts';
import type { Deployment } from '../aws/deployment.ts';
import { promoted, started, stopped, type Waiting } from '../postgres-control.ts';

export interface StandbyNodeOptions {
  /** The names of the active node and the standby node. */
  readonly nodes: readonly string[];
  /** The time to start Postgres on the standby node; null if it runs there already. */
  readonly startup: Distribution | null;
}

export class StandbyNode implements Deployment {
  readonly hostReplacement = null;
  private readonly instances: ReadonlyMap<string, Instance>;
  private readonly options: StandbyNodeOptions;

  constructor(instances: ReadonlyMap<string, Instance>, options: StandbyNodeOptions) {
    this.instances = instances;
    this.options = options;
    for (const [name, { server }] of instances) {
      if (options.nodes.includes(name)) server.listensAsStandby = false;
    }
  }

  successor(answering: readonly Instance[]): Instance | null {
    return answering.find(({ server }) => this.options.nodes.includes(server.name)) ?? null;
  }

  *takeOver(to: Instance, from: Instance): Waiting<boolean> {
    const { startup } = this.options;
    const { sim } = to.server.context;
    if (startup !== null) {
      yield* stopped(to);
      yield sim.hold(startup.draw(sim.random('alloydb/startup')));
    }
    if (!to.server.isRunning) yield* started(to, 'standby', null);
    const isUp = yield* promoted(to);
    for (const reader of this.instances.values()) {
      if (reader !== to && reader !== from) reader.follow(to);
    }
    return isUp;
  }

  /** Restarts the active node. One that stopped during its promotion is promoted again. */
  *restart(writer: Instance): Waiting {
    const { name, wal } = writer.server;
    if (wal.branch.server === name) yield* started(writer, 'primary', null);
    else if (yield* started(writer, 'standby', null)) yield* promoted(writer);
  }

  /** Attaches a node, including a former active one, to the storage as a standby. */
  *follow(instance: Instance, writer: Instance): Waiting {
    const { server, data } = instance;
    if (server.state === 'hot standby') return instance.follow(writer);
    if (writer.server.state !== 'primary') return;
    server.crash();
    data.adopt(writer, writer.server.wal.flushed.value, data.bytes);
    yield* started(instance, 'standby', writer);
  }
}
