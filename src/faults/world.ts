import type { Update } from '../ha/cloudnative-pg/api-server.ts';
import type { PatronictlCommand } from '../ha/patroni/patronictl.ts';
import type { Host } from '../hardware/host.ts';
import type { Network } from '../hardware/network.ts';
import type { Nanoseconds, ProcessGroup, Simulation, Topic } from '../kernel/index.ts';
import type { PoolerCommand } from '../pooling/pooler.ts';
import type { BackupRepository } from '../replication/backup-repository.ts';
import type { Instance } from '../replication/instance.ts';
import type { FaultTarget } from './fault.ts';
import type { KubernetesCluster } from './kubernetes-cluster.ts';

/** A daemon on a host that can be killed and started: an agent, a proxy or a server. */
export interface Program {
  readonly host: Host;
  readonly group: ProcessGroup;
  /** SIGKILL; the kernel closes its connections. */
  crash(): void;
  /** Starts the daemon unless it is running. */
  start(): void;
  /** Restarts the daemon gracefully; null if a restart is just a kill and a start. */
  readonly restart: (() => void) | null;
  /** Defined if the daemon can be running while `group` has no process. */
  readonly isDown?: () => boolean;
  /** Whether it would fail a liveness probe although its own processes run. */
  readonly isStuck?: () => boolean;
  /** Defined if the daemon can end by itself, which it then tells the listener. */
  onExit?(listener: () => void): void;
  /** Reloads the configuration by handing over to a new process. */
  readonly reload?: () => void;
}

/** Whether a daemon has died or has been stopped. */
export function isDown(program: Pick<Program, 'group' | 'isDown'>): boolean {
  return program.isDown?.() ?? program.group.isEmpty;
}

/** What kubectl can do to the pods of an operator. */
export interface PodControls {
  delete(server: string): void;
  /**
   * Drains a server's node, and returns the function that uncordons it. The new pod gets another
   * node after `moveAfter`, or waits for this one if that is null.
   */
  drain(server: string, moveAfter: Nanoseconds | null): () => void;
  /** Makes the operator roll out an update to these servers. */
  update(servers: readonly string[], update: Update): void;
}

/** The parts of a run that faults can act on. */
export interface FaultWorld {
  readonly sim: Simulation;
  readonly network: Network;
  /** Counts overlapping faults of the same kind on the same target. One per run. */
  readonly overlaps: Overlaps;
  /** Set if the run has a regional control plane, or pods that can move. */
  readonly kubernetes?: KubernetesCluster | null;
  /** A target's hosts, in index order. For a zone this includes client and proxy hosts. */
  hostsOf(target: FaultTarget): readonly Host[];
  /** The daemon that a target names; null for hosts and zones. */
  programOf(target: FaultTarget): Program | null;
  instance(server: string): Instance;
  /** The host for ad-hoc clients in a zone. */
  clientHost(zone: string): Host;
  /** Runs a patronictl command. A switchover goes to whichever HA manager runs the cluster. */
  patronictl(command: PatronictlCommand): void;
  /** Set if an operator runs the servers as pods. */
  readonly pods?: PodControls | undefined;
  /** The agent that answers a proxy's agent check for a server; null if there is none. */
  checkAgent(server: string): { order(reply: string): () => void } | null;
  /** Whether the HA manager would undo a shutdown of Postgres that precedes a host's shutdown. */
  restartsPostgres?(server: string): boolean;
  /** Sends an admin command to a PgBouncer. `server` is its new server after a reload. */
  poolerCommand?(pool: string, command: PoolerCommand, server: string | null): void;
  /** The scheduled backups of a server's cluster. Defined if a run has a `restore` fault. */
  repositoryOf?(server: string): BackupRepository;
  /** Finds a trace topic by name. */
  topic(name: string): Topic<number[]> | undefined;
}

/** The state, in `Overlaps`, of a program that its supervisor cannot start. */
export const CRASH_LOOP = 'crash loop';

/** Reference counts for overlapping faults: a target recovers only when all of them have ended. */
export class Overlaps {
  private readonly holds = new Map<string, Map<object, number>>();

  /** Adds a fault that holds `thing` in `state`. Returns true if it is the first. */
  enter(state: string, thing: object): boolean {
    const things = this.holds.get(state) ?? new Map<object, number>();
    this.holds.set(state, things);
    const count = (things.get(thing) ?? 0) + 1;
    things.set(thing, count);
    return count === 1;
  }

  has(state: string, thing: object): boolean {
    return (this.holds.get(state)?.get(thing) ?? 0) > 0;
  }

  /** Removes one such fault. Returns true if it was the last. */
  leave(state: string, thing: object): boolean {
    const things = this.holds.get(state)!;
    const count = things.get(thing)! - 1;
    things.set(thing, count);
    return count === 0;
  }
}

/** The targets' hosts without duplicates, in target order. */
export function hostsOfAll(world: FaultWorld, targets: readonly FaultTarget[]): Host[] {
  return [...new Set(targets.flatMap((target) => world.hostsOf(target)))];
}

/** The targets' daemons without duplicates. */
export function programsOf(world: FaultWorld, targets: readonly FaultTarget[]): Program[] {
  const found = targets.flatMap((target) => world.programOf(target) ?? []);
  return [...new Set(found)];
}
