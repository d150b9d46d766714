import type { Process } from '../kernel/index.ts';
import type { ServerState } from '../postgres/events.ts';
import type { FaultDefinition } from './definition.ts';
import type { FaultOf } from './fault.ts';
import { namesOf } from './words.ts';
import type { FaultWorld } from './world.ts';

export const rollingRestart: FaultDefinition<'rolling_restart'> = {
  kind: 'rolling_restart',
  doc: `Restarts servers one at a time, as for a settings change. Each does a fast shutdown and
    starts in the same role; the next follows once it accepts connections.`,
  refusal({ targets, for: duration }) {
    if (duration !== null) return 'rolling_restart ends when the last server is back; remove `for`';
    return targets.every(({ kind }) => kind === 'server')
      ? null
      : 'rolling_restart can only target servers';
  },
  begins: ({ targets }) => `rolling restart of ${namesOf(targets)}`,
  ends: ({ targets }) => `${namesOf(targets)} have been restarted`,
  apply(world, fault) {
    world.sim.spawn(restartAll(world, fault));
    return null;
  },
};

const isOpen = (state: ServerState) => state === 'primary' || state === 'hot standby';

function* restartAll(world: FaultWorld, fault: FaultOf<'rolling_restart'>): Process {
  for (const target of fault.targets) {
    if (target.kind !== 'server') continue;
    const { changed, server } = world.instance(target.server);
    if (!server.isRunning) continue;
    world.programOf(target)!.restart!();
    while (isOpen(server.state)) yield changed.wait();
    while (!isOpen(server.state)) yield changed.wait();
    world.sim.trace.note('fault', `${target.server} is back`);
  }
}
