/** Takes the read requests that caches with a stated hit ratio answer out of a demand. */

import { cacheOf } from '../../components/catalog.ts';
import type { Scenario } from '../../scenario/model.ts';
import { roundTripSeconds } from '../../scenario/resolve/network.ts';
import type { ClientGroup } from '../../scenario/workload-model.ts';
import type { Demand, TransactionDemand } from './demand.ts';
import { perSecondOf, sumOf } from './demand.ts';
import { routeFor, type Topology } from './topology.ts';

/** Returns the demand of the misses and the writes, with their waits for the cache. */
export function behindStatedCaches(demand: Demand, topology: Topology, scenario: Scenario): Demand {
  const transactions = demand.transactions.map((each): TransactionDemand => {
    const group = scenario.workload.clients.get(each.group);
    const cache = group && cacheOf(scenario, group);
    if (!cache?.stated) return each;
    const { hitRatio, transactions: listed } = cache.stated;
    const seconds = roundTripSeconds(scenario, routeFor(topology, each).zone, cache.zone);
    const withCommands = (count: number) => ({
      ...each,
      pauseSeconds: each.pauseSeconds + count * seconds,
    });
    if (each.writes) {
      const deletes = ['on-write', 'mesh'].includes(cache.settings.invalidate);
      return withCommands(deletes ? 1 : 0);
    }
    const asked = listed === null ? 1 : listedShare(demand, each, group!, listed);
    const hits = asked * hitRatio;
    // A miss takes a second command to store its result.
    return {
      ...withCommands((2 * (asked - hits)) / (1 - hits) || 0),
      perSecond: (1 - hits) * each.perSecond,
      hits: { perSecond: hits * each.perSecond, seconds },
    };
  });
  return { ...demand, transactions };
}

/** Returns the share of a group's reading transactions that are in `listed`. */
function listedShare(
  demand: Demand,
  reads: TransactionDemand,
  { name, run }: ClientGroup,
  listed: readonly string[],
): number {
  const weight = sumOf(run, (each) => (listed.includes(each.transaction) ? each.weight : 0));
  const ofGroup = perSecondOf(demand, ({ group }) => Number(group === name));
  const perSecond = (ofGroup * weight) / sumOf(run, (each) => each.weight);
  return Math.min(1, perSecond / reads.perSecond) || 0;
}
