import { type Process, SECOND, Signal } from '../kernel/index.ts';
import { AdHocClient } from './ad-hoc-client.ts';
import type { FaultDefinition } from './definition.ts';
import type { FaultOf } from './fault.ts';
import { durationText } from './words.ts';
import type { FaultWorld } from './world.ts';

class Storm {
  private isOver = false;
  private readonly over: Signal;
  private readonly world: FaultWorld;
  private readonly fault: FaultOf<'connection_storm'>;

  constructor(world: FaultWorld, fault: FaultOf<'connection_storm'>) {
    this.world = world;
    this.fault = fault;
    this.over = new Signal(world.sim);
  }

  /** One client: retries until it connects, then stays idle until the storm ends. */
  *client(number: number): Process {
    const { world, fault } = this;
    const { sim } = world;
    const random = sim.random(`faults/${fault.index}/${number}`);
    const visitor = new AdHocClient(world, world.clientHost(fault.zone), random);
    yield sim.hold(Math.floor(random.uniform() * fault.over));
    while (!this.isOver && !(yield* visitor.connect(fault.server))) {
      yield sim.hold(Math.round((0.5 + random.uniform()) * SECOND));
    }
    if (!this.isOver) yield this.over.wait();
    visitor.leave();
  }

  end(): void {
    this.isOver = true;
    this.over.fire();
  }
}

export const connectionStorm: FaultDefinition<'connection_storm'> = {
  kind: 'connection_storm',
  doc: `Opens the given number of connections to a server, spread uniformly over \`over\`
    (default: all at once), as after an application restart. The connections stay idle. A rejected
    client retries after one second, with jitter. With \`for\`, all of them then disconnect.`,
  begins: ({ count, server, over }) =>
    `${count} clients connect to ${server}${over > 0 ? ` within ${durationText(over)}` : ''}`,
  ends: ({ count, server }) => `the ${count} extra clients of ${server} disconnect`,
  apply(world, fault) {
    const storm = new Storm(world, fault);
    for (let i = 0; i < fault.count; i++) world.sim.spawn(storm.client(i));
    return () => storm.end();
  },
};
