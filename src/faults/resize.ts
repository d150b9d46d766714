import { stopped } from '../ha/postgres-control.ts';
import type { Host } from '../hardware/host.ts';
import type { Process } from '../kernel/index.ts';
import type { Instance } from '../replication/instance.ts';
import type { FaultDefinition } from './definition.ts';
import type { FaultOf } from './fault.ts';
import { verb } from './words.ts';
import { type FaultWorld, hostsOfAll } from './world.ts';

/** One resize: shutdown, hardware change and boot. */
class Resize {
  private powerOn: (() => void) | null = null;
  private isOver = false;
  private readonly host: Host;
  private readonly fault: FaultOf<'resize'>;

  constructor(world: FaultWorld, fault: FaultOf<'resize'>) {
    this.fault = fault;
    this.host = hostsOfAll(world, fault.targets)[0]!;
  }

  /** Shuts Postgres down cleanly, then the host. `instance` is null if Patroni would restart it. */
  *shutDown(instance: Instance | null): Process {
    if (instance) yield* stopped(instance);
    this.powerOn = this.host.cutPower();
    if (this.isOver) this.boot();
  }

  boot(): void {
    this.isOver = true;
    if (!this.powerOn) return;
    this.host.resize(this.fault.cores, this.fault.memoryBytes);
    this.powerOn();
  }
}

export const resize: FaultDefinition<'resize'> = {
  kind: 'resize',
  doc: `Changes a host to the cores and memory of another \`hardware\` entry, keeping its
    volume. Postgres does a fast shutdown, the host is down for the time given by \`for\`, and
    then it boots. Under Patroni this acts like a power loss, so switch over first. Settings and
    cost do not change.`,
  begins: ({ targets, hardware }) =>
    `${verb(targets, 'is stopped', 'are stopped')} for a resize to ${hardware}`,
  ends: ({ targets }) => verb(targets, 'boots with the new hardware', 'boot with the new hardware'),
  apply(world, fault) {
    const [target] = fault.targets;
    const server = target?.kind === 'server' ? target.server : '';
    const managed = world.programOf({ kind: 'patroni', server }) !== null;
    const change = new Resize(world, fault);
    world.sim.spawn(change.shutDown(managed ? null : world.instance(server)));
    return () => change.boot();
  },
};
