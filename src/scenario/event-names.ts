/** Collects the names of the events that can trigger a fault (`when`). */
import { FaultEvents } from '../faults/events.ts';
import { HaEvents } from '../ha/events.ts';
import { Trace } from '../kernel/index.ts';
import { PostgresEvents } from '../postgres/events.ts';
import { LogicalEvents } from '../replication/logical/events.ts';
import { WorkloadEvents } from '../workload/events.ts';

class Declarations extends Trace {
  readonly names: string[] = [];

  override topic<Fields extends number[]>(name: string, fieldNames: readonly string[]) {
    this.names.push(name);
    return super.topic<Fields>(name, fieldNames);
  }
}

/** Returns the event names. Subscription events exist only if there are subscriptions. */
export function eventNames(hasSubscriptions: boolean): readonly string[] {
  const trace = new Declarations({ now: 0 });
  const always = [PostgresEvents, HaEvents, WorkloadEvents, FaultEvents];
  for (const Events of hasSubscriptions ? [...always, LogicalEvents] : always) new Events(trace);
  return trace.names;
}
