/**
 * Estimates how the bursts of a server's lasting page writes stall its disk. A burst first empties
 * the disk's token buckets, and other requests then queue behind the rest of it.
 *
 * A writer with a `*_flush_after` submits that many pages at once. All other pages collect in the
 * page cache, until the kernel's flusher or a checkpoint's sync phase writes them, one queue depth
 * at a time.
 */
import type { DiskSpec } from '../../hardware/disk.ts';
import { distributionOf } from '../../hardware/presets/laws.ts';
import { PAGE_BYTES } from '../../hardware/sizes.ts';
import { SECOND, toSeconds } from '../../kernel/index.ts';
import { DIRTY_BACKGROUND_RATIO, DIRTY_EXPIRE } from '../../postgres/buffers/dirty-pages.ts';
import { NAP } from '../../postgres/checkpoint/pacing.ts';
import { DEVICE_QUEUE_REQUESTS } from '../../postgres/checkpoint/page-writes.ts';
import type { PageWriter } from '../../postgres/storage/owner.ts';
import { diskDemand, sum, type Writes } from '../write-back.ts';
import { type Interval, lastingWrites, rateOf } from './page-writers.ts';

/** A recurring time in which requests queue behind page writes. Times are in seconds. */
export interface Stall {
  readonly writer: PageWriter;
  /** The writer's pages per second. */
  readonly pages: number;
  readonly period: number;
  readonly length: number;
  /** The longest wait of one disk request. */
  readonly wait: number;
}

const WRITERS = ['checkpointer', 'bgwriter', 'backend'] as const;

export function diskStalls(interval: Interval): Stall[] {
  const { settings, storage, host } = interval.server;
  const by = lastingWrites(interval);
  const demand = lastingDemand(interval, Object.values(by));
  const hints = {
    checkpointer: { bytes: settings.checkpoint_flush_after, round: NAP },
    bgwriter: { bytes: settings.bgwriter_flush_after, round: settings.bgwriter_delay },
    backend: { bytes: 0, round: 0 },
  };
  const mostCached = DIRTY_BACKGROUND_RATIO * storage.cache.currentCapacity * storage.cache.oneOf;

  return WRITERS.filter((writer) => by[writer].pages > 0).flatMap((writer) => {
    const { pages, requests } = by[writer];
    const { bytes, round } = hints[writer];
    const drain = (count: number, fill: number) =>
      drainSeconds(
        host.disk.spec,
        interval.hasCredits,
        count,
        (PAGE_BYTES * pages) / requests,
        fill,
      );

    // A hint also takes the rest of the round in which it became due.
    const period =
      bytes > 0
        ? bytes / PAGE_BYTES / pages + toSeconds(round) / 2
        : Math.min(interval.cycle, toSeconds(DIRTY_EXPIRE), mostCached / pages);
    // On a busy disk, the buckets have not refilled when a burst begins. The square is a fit.
    const length = demand >= 1 ? period : drain(requests * period, 1 - demand * demand);
    const queued = bytes > 0 ? DEVICE_QUEUE_REQUESTS : host.disk.spec.queueDepth;
    const wait = Math.min(demand >= 1 ? Infinity : length, drain(queued, 0));
    return length > 0 ? { writer, pages, period, length, wait } : [];
  });
}

/** Returns all I/O as a share of the disk's tightest limit, with `writes` for those measured. */
function lastingDemand(interval: Interval, writes: readonly Writes[]): number {
  const { server, before, after, hasCredits } = interval;
  const pages = sum(writes, (each) => each.pages);
  const requests = sum(writes, (each) => each.requests);
  const measured = rateOf(interval, ({ usage }) => usage.writes);
  const missing = requests > measured ? 1 - measured / requests : 0;
  return diskDemand(server, before.usage, after.usage, {
    requests: missing * requests,
    bytes: missing * pages * PAGE_BYTES,
    withCredits: hasCredits,
  });
}

/** Returns the wait behind `count` requests of `bytes` each, with buckets filled to `fill`. */
export function drainSeconds(
  { write, queueDepth, limits }: DiskSpec,
  hasCredits: boolean,
  count: number,
  bytes: number,
  fill: number,
): number {
  const device = (Math.floor(count / queueDepth) * distributionOf(write).mean) / SECOND;
  const throttled = limits.map(({ name, counts, perSecond, capacity }) => {
    const tokens = counts === 'bytes' ? count * bytes : count;
    // A disk that keeps up earns the credits for each burst before it.
    if (name.endsWith('credits')) return hasCredits || fill > 0 ? 0 : tokens / perSecond;
    return (tokens - fill * capacity) / perSecond;
  });
  return Math.max(device, ...throttled);
}
