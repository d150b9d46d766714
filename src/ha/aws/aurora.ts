/**
 * Aurora failover. The writer and readers share one volume, so any reader can take over with no
 * lost commits and no redo, which the storage layer performs. The reader restarts to become the
 * writer. A writer without a reader is recreated in its zone on the same volume, "which typically
 * takes less than 10 minutes" (Aurora User Guide, "Fault tolerance for an Aurora DB cluster"), but
 * not while that zone is down.
 *
 * Left out: replacement of lost readers, and storage latency. Commits and page reads use the local
 * disk model; a model of the storage fleet belongs behind `Copies`.
 */
import type { Host } from '../../hardware/host.ts';
import type { Network } from '../../hardware/network.ts';
import type { Distribution, Nanoseconds } from '../../kernel/index.ts';
import type { Instance } from '../../replication/instance.ts';
import type { HaEvents } from '../events.ts';
import { started, stopped, type Waiting } from '../postgres-control.ts';
import { byTier } from './decide.ts';
import type { Deployment } from './deployment.ts';
import { type Copies, ReplicatedVolume } from './volume.ts';

const COPIES_PER_ZONE = 2;
const WRITE_QUORUM = 4;

/** Six copies, two in each of three zones, with a write quorum of four. */
export class StorageFleet implements Copies {
  private readonly network: Network;
  /** One host per zone, representing its storage nodes. */
  private readonly zones: readonly Host[];

  constructor(network: Network, zones: readonly Host[]) {
    this.network = network;
    this.zones = zones;
  }

  suffice(from: Host): boolean {
    const reached = this.zones.filter((zone) => this.network.path(from, zone).open);
    return reached.length * COPIES_PER_ZONE >= WRITE_QUORUM;
  }

  written(): Nanoseconds {
    return this.network.sim.now;
  }
}

export interface AuroraOptions {
  /** Failover tiers, 0 to 15, of each server. */
  readonly tiers: ReadonlyMap<string, number>;
  /**
   * Time from the decision until a reader has restarted, on top of the simulated Postgres start.
   */
  readonly restart: Distribution;
  readonly hostReplacement: Distribution;
}

export class Aurora implements Deployment {
  readonly hostReplacement: Distribution;
  private readonly instances: ReadonlyMap<string, Instance>;
  private readonly options: AuroraOptions;
  private readonly volume: ReplicatedVolume;
  private readonly network: Network;

  constructor(
    network: Network,
    events: HaEvents,
    instances: ReadonlyMap<string, Instance>,
    writer: Instance,
    storage: Copies,
    options: AuroraOptions,
  ) {
    this.hostReplacement = options.hostReplacement;
    this.network = network;
    this.instances = instances;
    this.options = options;
    this.volume = new ReplicatedVolume(network, events, writer, storage);
  }

  successor(answering: readonly Instance[]): Instance | null {
    const name = byTier(
      answering
        .filter(({ server }) => server.state === 'hot standby')
        .map(({ server: { name, host } }) => {
          return {
            name,
            receivedLsn: 0,
            tier: this.options.tiers.get(name)!,
            memoryBytes: host.memoryBytes,
          };
        }),
    );
    return this.instances.get(name ?? '') ?? null;
  }

  *takeOver(to: Instance, from: Instance): Waiting<boolean> {
    const { sim } = this.network;
    yield* stopped(to);
    yield sim.hold(this.options.restart.draw(sim.random('aws/restart')));
    const isUp = yield* this.volume.takeOver(to, 'none');
    for (const reader of this.instances.values()) {
      if (reader !== to && reader !== from) reader.follow(to);
    }
    return isUp;
  }

  *restart(writer: Instance): Waiting {
    yield* this.volume.restart(writer, 'none');
  }

  /** Makes a server, including a former writer, a reader of the shared volume. */
  *follow(instance: Instance, writer: Instance): Waiting {
    const { server, data } = instance;
    if (server.state === 'hot standby') return instance.follow(writer);
    if (writer.server.state !== 'primary') return;
    yield* stopped(instance);
    data.adopt(writer, writer.server.wal.flushed.value, data.bytes);
    yield* started(instance, 'standby', writer);
  }
}
