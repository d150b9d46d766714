/** The caching step: a cache-aside cache for rows that are read by their key. */
import type { LadderStep } from './step.ts';
import { helperHost, readersOf, sectionOf } from './topology.ts';

export const cache: LadderStep = {
  name: 'cache',
  propose(run) {
    if (Object.keys(sectionOf(run, 'cache')).length > 0) return 'there is already a cache';
    if (readersOf(run.scenario).length === 0) return 'there are no read-only transactions to cache';
    const host = helperHost(run, 'cache', 'r7g.large');
    const entry = { ...host.placement, pattern: 'cache-aside', invalidate: 'on-write', ttl: '60s' };
    const proposal = {
      summary: 'a cache-aside cache',
      changes: { ...host.changes, 'cache.rows': entry },
      adds: ['a cache host', 'invalidation in the application', 'stale reads for up to the TTL'],
      guesses: ['the cache starts empty, so a short run understates its hit ratio'],
    };
    return [[proposal]];
  },
};
