import type { Cache } from '../../../caching/cache.ts';
import { CacheCounts } from '../../../caching/events.ts';
import {
  componentFamily,
  type JudgedBy,
  type MetricDefinition,
  type MetricSheet,
} from '../../family.ts';
import { Histogram } from '../../latency/histogram.ts';
import { higher, lower, type Meaning, neutral, sampling } from '../../meaning.ts';
import type { Observed } from '../../observed.ts';
import type { SharedMeters } from '../../shared-meters.ts';

export interface ObservedCaches {
  readonly caches: readonly Cache[];
  /** Returns the number of notifications that invalidation triggers have committed. */
  notified(): number;
}

/** The counters that are reported as they are. */
const COUNTERS: readonly (readonly [
  name: string,
  field: keyof CacheCounts,
  doc: string,
  meaning: Meaning,
])[] = [
  ['hits', 'hits', 'Reads that found their entry.', higher('activity', 'cache hits')],
  [
    'misses',
    'misses',
    'Cacheable reads that found no entry or got no reply from the cache.',
    sampling(lower('activity', 'cache misses'), 'reads from the cache', 'omitted', {
      countedBy: ['hits', 'misses'],
    }),
  ],
  [
    'coalesced',
    'coalesced',
    'Misses that waited for another session’s query (single_flight).',
    neutral('activity', 'coalesced cache misses'),
  ],
  [
    'duplicate_loads',
    'duplicateLoads',
    'Queries for a key that another session was already loading: the size of stampedes.',
    sampling(lower('activity', 'duplicate cache loads'), 'reads from the cache', 'omitted', {
      countedBy: ['hits', 'misses'],
    }),
  ],
  [
    'uncached_reads',
    'uncachedReads',
    'Queries on tables that went to Postgres as uncacheable.',
    lower('activity', 'uncached reads'),
  ],
  [
    'untracked_writes',
    'untrackedWrites',
    'Updates and deletes whose keys the application does not know, and so cannot invalidate.',
    lower('consistency', 'untracked writes', 'commits'),
  ],
  [
    'errors',
    'errors',
    'Commands that timed out, were refused, or found no free memory.',
    lower('activity', 'cache errors'),
  ],
  [
    'rejected_writes',
    'rejectedWrites',
    'Values not stored because nothing could be evicted.',
    lower('space', 'rejected cache writes'),
  ],
  ['evictions', 'evictions', 'Entries evicted to free memory.', lower('space', 'cache evictions')],
  [
    'invalidations',
    'invalidations',
    'Keys that clients, peers or the listener tried to delete.',
    neutral('activity', 'cache invalidations'),
  ],
  [
    'lost_invalidations',
    'lostInvalidations',
    'Invalidations that the cache did not confirm.',
    lower('consistency', 'lost cache invalidations', 'commits'),
  ],
  [
    'divergent_writes',
    'divergentWrites',
    'Values written through to the cache whose transaction then failed in Postgres.',
    lower('consistency', 'divergent cache writes'),
  ],
  [
    'failovers',
    'failovers',
    'Promotions of the cache’s replica.',
    lower('recovery', 'cache failovers'),
  ],
];

const number = (
  name: string,
  meaning: Meaning,
  judgedBy: JudgedBy,
  unit: MetricDefinition['unit'],
  doc: string,
): MetricDefinition => ({
  name,
  meaning,
  kind: 'number',
  unit,
  judgedBy,
  doc,
});

const OF_ANY_SCOPE: readonly MetricDefinition[] = [
  number(
    'hit_ratio',
    higher('activity', 'cache hit ratio'),
    'window',
    'fraction',
    'Hits as a share of cacheable reads.',
  ),
  number(
    'stale_reads',
    sampling(lower('consistency', 'stale cache reads'), 'reads from the cache', 'omitted', {
      countedBy: ['hits'],
    }),
    'total',
    'count',
    'Reads served by the cache that lacked a write acknowledged before they began.',
  ),
  number(
    'stale_fraction',
    lower('consistency', 'share of stale cache reads'),
    'window',
    'fraction',
    'Stale reads as a share of the reads that the cache served.',
  ),
  {
    name: 'staleness',
    meaning: sampling(lower('consistency', 'cache staleness'), 'reads from the cache', 'omitted'),
    kind: 'distribution',
    unit: 'seconds',
    judgedBy: 'window',
    isZeroWith: 'stale_fraction',
    doc: 'For each stale read, the time since the oldest write that it lacked was acknowledged.',
  },
  number(
    'dirty_reads',
    sampling(lower('consistency', 'dirty cache reads'), 'reads from the cache', 'omitted', {
      countedBy: ['hits'],
    }),
    'total',
    'count',
    'Hits on a value whose write had failed or been lost.',
  ),
  number(
    'offload',
    higher('activity', 'cache offload'),
    'window',
    'fraction',
    'The share of the statements of the cache’s clients that Postgres did not have to run.',
  ),
  number(
    'utilization',
    lower('utilization', 'cache utilization'),
    'window',
    'fraction',
    'The busy share of the cache’s one thread; the highest of all.',
  ),
  ...COUNTERS.map(([name, , doc, meaning]) =>
    number(name, meaning, name === 'failovers' ? 'faults' : 'total', 'count', doc),
  ),
  number(
    'lost_notifications',
    lower('consistency', 'lost cache notifications', 'commits'),
    'total',
    'count',
    'Committed notifications that the listener has not received, including any still in transit.',
  ),
  number(
    'keys',
    neutral('space', 'cache keys'),
    'total',
    'count',
    'Entries at the end of the run.',
  ),
  number(
    'keys_gained',
    neutral('space', 'cache keys gained'),
    'total',
    'count',
    'The growth in entries since the warm-up; about 0 for a cache that was warm by then.',
  ),
  number(
    'unflushed',
    lower('consistency', 'unflushed cache writes', 'commits'),
    'total',
    'count',
    'Writes in the write-behind queue at the end of the run.',
  ),
];

const DEFINITIONS = [
  ...OF_ANY_SCOPE.map((each) => ({ ...each, name: `cache.${each.name}` })),
  ...OF_ANY_SCOPE.map((each) => ({
    ...each,
    name: `caches.<cache>.${each.name}`,
    doc: `As cache.${each.name}, for one cache.`,
  })),
];

/** What is measured for one cache, or for all together. */
class Tally {
  readonly staleness = new Histogram();
  dirtyReads = 0;
  private before = new CacheCounts();
  private missedBefore = 0;
  private keysBefore = 0;
  private readonly prefix: string;
  private readonly caches: readonly Cache[];
  private readonly notified: () => number;

  constructor(prefix: string, caches: readonly Cache[], notified: () => number) {
    this.prefix = prefix;
    this.caches = caches;
    this.notified = notified;
    this.keysBefore = this.keys();
  }

  restart(): void {
    this.staleness.clear();
    this.dirtyReads = 0;
    this.before = this.counts();
    this.missedBefore = this.missedNotifications();
    this.keysBefore = this.keys();
  }

  report(sheet: MetricSheet, busiest: number): void {
    const now = this.counts();
    const since = (field: keyof CacheCounts) => now[field] - this.before[field];
    const put = (name: string, value: number | null) => sheet.put(this.prefix + name, value);
    const share = (part: number, whole: number) => (whole > 0 ? part / whole : null);
    const statements = since('statements');
    put('hit_ratio', share(since('hits'), since('hits') + since('misses')));
    const stale = this.caches.every(({ statedHits }) => statedHits) ? null : this.staleness.count;
    put('stale_reads', stale);
    put('stale_fraction', stale === null ? null : share(stale, since('hits') + since('coalesced')));
    sheet.distribution(`${this.prefix}staleness`, this.staleness, 1e-9);
    put('dirty_reads', this.dirtyReads);
    put('offload', share(Math.max(0, statements - since('sentStatements')), statements));
    put('utilization', busiest);
    for (const [name, field] of COUNTERS) put(name, since(field));
    put('lost_notifications', Math.max(0, this.missedNotifications() - this.missedBefore));
    put('keys', this.keys());
    put('keys_gained', this.keys() - this.keysBefore);
    put(
      'unflushed',
      this.sum(({ primary }) => primary.queue.size),
    );
  }

  /** The mean utilization of the caches' threads since the warm-up. */
  utilization({ elapsed }: MetricSheet): number {
    return elapsed > 0 ? Math.min(1, (this.counts().busyTime - this.before.busyTime) / elapsed) : 0;
  }

  private keys(): number {
    return this.sum(({ primary }) => primary.keys.liveCount + primary.statedResults);
  }

  private missedNotifications(): number {
    return this.sum(({ settings, counts }) =>
      settings.invalidate === 'notify' ? this.notified() - counts.notifications : 0,
    );
  }

  private sum(of: (cache: Cache) => number): number {
    return this.caches.reduce((sum, cache) => sum + of(cache), 0);
  }

  private counts(): CacheCounts {
    const total = new CacheCounts();
    for (const field of Object.keys(total) as (keyof CacheCounts)[]) {
      total[field] = this.sum(({ counts }) => counts[field]);
    }
    return total;
  }
}

function meter({ caches, notified }: ObservedCaches, _: Observed, { cacheReads }: SharedMeters) {
  const total = new Tally('cache.', caches, notified);
  const tallies = caches.map((cache) => new Tally(`caches.${cache.name}.`, [cache], notified));
  cacheReads.served.observe((cache, _session, value, since) => {
    const outdatedAt = cacheReads.versions.outdatedAt(value, since);
    if (outdatedAt === null && !value.isAbandoned) return;
    for (const tally of [tallies[caches.indexOf(cache)]!, total]) {
      if (value.isAbandoned) tally.dirtyReads++;
      if (outdatedAt !== null) tally.staleness.record(since - outdatedAt);
    }
  });
  return {
    restart() {
      for (const tally of [total, ...tallies]) tally.restart();
    },
    report(sheet: MetricSheet) {
      total.report(sheet, Math.max(...tallies.map((tally) => tally.utilization(sheet))));
      for (const tally of tallies) tally.report(sheet, tally.utilization(sheet));
    },
  };
}

/** Hit ratio, staleness and the load taken off Postgres. */
export const cacheFamily = componentFamily<ObservedCaches>(
  { metrics: DEFINITIONS, topic: 'Caches' },
  meter,
);
