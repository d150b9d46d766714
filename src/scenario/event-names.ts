/** Collects the names of the events that can trigger a fault (`when`). */

import { COMPONENTS } from '../components/catalog.ts';
import { FaultEvents } from '../faults/events.ts';
import { HaEvents } from '../ha/events.ts';
import { Trace } from '../kernel/index.ts';
import { PostgresEvents } from '../postgres/events.ts';
import { WorkloadEvents } from '../workload/events.ts';
import type { ScenarioFile } from './schema/root.ts';

class Declarations extends Trace {
  readonly names: string[] = [];

  override topic<Fields extends number[]>(name: string, fieldNames: readonly string[]) {
    this.names.push(name);
    return super.topic<Fields>(name, fieldNames);
  }
}

/** Returns the event names. A component's events exist only if the file uses the component. */
export function eventNames(file: ScenarioFile): readonly string[] {
  const trace = new Declarations({ now: 0 });
  const always = [PostgresEvents, HaEvents, WorkloadEvents, FaultEvents];
  const ofComponents = COMPONENTS.flatMap((each) => each.events?.(file) ?? []);
  for (const Events of [...always, ...ofComponents]) new Events(trace);
  return trace.names;
}
