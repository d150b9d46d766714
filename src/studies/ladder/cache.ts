/** The caching step: the cache that `+cache` adds. */
import { assumedHitRatios } from '../../components/catalog.ts';
import { ADDITIONS } from '../../components/wiring/catalog.ts';
import type { LadderStep } from './step.ts';
import { readersOf, rewired } from './topology.ts';

export const cache: LadderStep = {
  name: 'cache',
  propose(run) {
    const addition = ADDITIONS.find(({ name }) => name === cache.name)!;
    if (run.scenario.caches.size > 0) return 'there is already a cache';
    if (readersOf(run.scenario).length === 0) return 'there are no read-only transactions to cache';
    const ratios = assumedHitRatios(run.values).map(({ value }) => `its hit ratio is ${value}`);
    const proposal = {
      summary: 'a cache-aside cache',
      changes: rewired(run, addition.add),
      adds: ['a cache host', 'invalidation in the application', 'stale reads for up to the TTL'],
      guesses: ['the cache starts warm, as if the same load had always been running', ...ratios],
    };
    return [[proposal]];
  },
};
