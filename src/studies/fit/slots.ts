/** Limits the load of a trial, because a closed loop's load grows by adding sessions. */
import { connectionsForAll } from '../../postgres/guc/modelled-settings.ts';
import type { Scenario } from '../../scenario/model.ts';
import { mostConnections } from '../../scenario/offered-load.ts';
import type { ClientGroup } from '../../scenario/workload-model.ts';
import { scaleGroup } from '../baseline/load.ts';
import { primaryOf } from './samples.ts';

/**
 * Returns the highest whole multiple of the load at which every session gets a connection slot, or
 * Infinity without a closed loop. Each connection target is assumed to have the primary's slots. A
 * standby has at least as many, and a pooler usually accepts more clients.
 */
export function factorWithinSlots(scenario: Scenario): number {
  const slots = connectionsForAll(primaryOf(scenario).settings);
  const groups = [...scenario.workload.clients.values()];
  const grows = (group: ClientGroup) => 'count' in scaleGroup(group, 2);
  const targetOf = ({ connect }: ClientGroup) => JSON.stringify(connect);
  const factors = groups.filter(grows).map((closed) => {
    const own = groups.filter((group) => targetOf(group) === targetOf(closed));
    const growing = mostConnections(scenario, own.filter(grows));
    const fixed = own.filter((group) => !grows(group));
    const free = slots - mostConnections(scenario, fixed);
    return growing > 0 ? Math.max(1, Math.floor(free / growing)) : Infinity;
  });
  return Math.min(...factors);
}
