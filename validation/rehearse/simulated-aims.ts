/** Injects aimed faults into a simulation. `lab/holders.ts` finds the same roles for real. */
import { MILLISECOND, type Nanoseconds, type Process, SECOND } from '../../src/kernel/index.ts';
import { isWritable } from '../../src/player/frame-servers.ts';
import type { Instance } from '../../src/replication/instance.ts';
import { releasedPositions } from '../../src/replication/sync-rep.ts';
import type { World } from '../../src/run/build/world.ts';
import type { Fault } from '../../src/scenario/catalog-types.ts';
import type { Aim } from './lab/protocol.ts';

const POLL = 10 * MILLISECOND;
/** The lab takes up to about this long to notice a holder and inject its fault. */
const LONGEST_REACTION = 100 * MILLISECOND;

export function runningIn({ cluster }: World): Instance[] {
  return [...cluster.instances.values()].filter(
    ({ server }) => server.host.state === 'up' && !server.group.frozen,
  );
}

/** Moves a fault to the time `at`. As in the lab, nothing begins or heals from `end` on. */
export function startingAt(fault: Fault, at: Nanoseconds, end: Nanoseconds): Fault {
  const heals = fault.for !== null && at + fault.for < end;
  const start = { kind: 'time', at: at < end ? at : end + 3600 * SECOND } as const;
  return { ...fault, start, for: heals ? fault.for : null };
}

export class SimulatedAims {
  readonly targets: string[] = [];
  private readonly world: World;
  private etcdLeader = -1;

  constructor(world: World, aims: readonly Aim<Fault>[], start: Nanoseconds) {
    this.world = world;
    world.observed.ha.etcdLeader.observe((_, member) => {
      this.etcdLeader = member;
    });
    world.sim.spawn(this.inject(aims, start));
  }

  private *inject(aims: readonly Aim<Fault>[], start: Nanoseconds): Process {
    const { sim, observed } = this.world;
    const random = sim.random('rehearsal/reaction');
    yield sim.holdUntil(start);
    for (const aim of aims) {
      const find = this.finderOf(aim);
      do yield sim.hold(POLL);
      while (find() === undefined);
      const holder = find()!;
      yield sim.hold(Math.round(aim.delay * SECOND) + random.integer(0, LONGEST_REACTION));
      if (sim.now >= observed.duration) return;
      this.targets.push(holder);
      const fault = startingAt(aim.faults[holder]!, sim.now, observed.duration);
      this.world.injectFault(fault);
    }
  }

  /** Returns a function that names the role's holder, if it has one. */
  private finderOf({ role, faults }: Aim<Fault>): () => string | undefined {
    const { world } = this;
    const all = [...world.cluster.instances.values()];
    const first = (holds: (each: Instance) => boolean) => () =>
      runningIn(world).find(holds)?.server.name;
    switch (role) {
      case 'primary':
        return first(({ server }) => isWritable(server));
      case 'new primary':
        return first(({ server }) => isWritable(server) && !this.targets.includes(server.name));
      case 'synchronous standby':
        return first((each) => isSynchronous(each, runningIn(world)));
      case 'etcd leader':
        return () => Object.keys(faults)[this.etcdLeader];
      case 'server being promoted': {
        // A promotion can be over between two polls.
        const standbys = all.filter(({ server }) => server.inRecovery);
        return first(
          (each) => each.promoting || (standbys.includes(each) && isWritable(each.server)),
        );
      }
      case 'server being rewound': {
        const before = new Map(all.map((each) => [each, each.rewinds]));
        return first((each) => each.rewinds !== before.get(each));
      }
    }
  }
}

function isSynchronous(standby: Instance, running: readonly Instance[]): boolean {
  const primary = running.find(({ server }) => isWritable(server));
  const sender = primary?.senders.find((each) => each.applicationName === standby.applicationName);
  if (!sender || !primary?.syncRep.names) return false;
  return releasedPositions(primary.syncRep.names, primary.senders, sender) !== null;
}
