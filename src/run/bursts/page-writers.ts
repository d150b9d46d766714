/**
 * Divides a server's lasting page writes among its processes. A dirty page is evicted if the clock
 * sweep reaches it before a checkpoint does. The bgwriter writes such pages up to
 * bgwriter_lru_maxpages, and backends write the rest.
 */
import { toSeconds } from '../../kernel/index.ts';
import type { Server } from '../../postgres/server.ts';
import { cleaningLimit, scanSpeed } from '../../postgres/steady/buffer-turnover.ts';
import type { PageWriter } from '../../postgres/storage/owner.ts';
import { type DirtyState, projectCheckpoint, type Writes, writesOf } from '../write-back.ts';

/** The part of a run from which a server's rates are taken. */
export interface Interval {
  readonly server: Server;
  readonly before: DirtyState;
  readonly after: DirtyState;
  readonly hasCredits: boolean;
  /** The seconds between checkpoints. */
  readonly cycle: number;
  /** The further pages per second that hint bits will dirty in a longer run. */
  readonly hintRate: number;
}

/** A page with this usage count is used again in about every turn of the clock hand. */
const HOT = 4;
/** The number of buffers from which the share of hot pages is taken. */
const SAMPLED_BUFFERS = 1024;

/** Returns the growth per second of a counter, or 0 if a crash has reset it. */
export function rateOf({ before, after }: Interval, count: (state: DirtyState) => number): number {
  return Math.max(0, count(after) - count(before)) / toSeconds(after.usage.at - before.usage.at);
}

export function lastingWrites(interval: Interval): Record<PageWriter, Writes> {
  const { server, before, after, cycle, hintRate } = interval;
  const { storage } = server;
  const checkpoint = projectCheckpoint(server, before, after, cycle);
  const buffers = storage.pool.size * storage.cache.oneOf;
  const dirtied = rateOf(interval, (state) => state.dirtied) + hintRate;
  const extended = rateOf(interval, (state) => state.extended);
  // A primary's readers bring their pages in already, but a standby gets them only with the hints.
  const entries = rateOf(interval, (state) => state.read) + (server.inRecovery ? hintRate : 0);
  // The reads of a database that fits end once it is cached.
  const read = storage.database.pages > buffers ? entries : 0;

  const entering = Math.min(dirtied, read + extended);
  const turnover = turnoverOf(server);
  const residence = (turnover * buffers) / (read + extended);
  const early =
    read > 0 && scanSpeed(server, read + extended) > 1
      ? cleanedEarly(entering, turnover * (dirtied - entering), residence / cycle)
      : 0;
  // What the bgwriter cannot clean early stays dirty until its eviction.
  const evicted = Math.max(
    Math.min(early, cleaningLimit(server)),
    entering * shareStillDirty(residence / cycle),
  );
  const cleaned = Math.min(evicted, cleaningLimit(server));
  const adjacent = entering > 0 ? extended / entering : 0;

  const left = Math.min(checkpoint.pages, buffers / cycle);
  const kept = left > 0 ? (left / checkpoint.pages) * (dirtied > 0 ? 1 - evicted / dirtied : 1) : 0;
  return {
    checkpointer: { pages: kept * checkpoint.pages, requests: kept * checkpoint.requests },
    bgwriter: writesOf(cleaned, adjacent),
    backend: writesOf(evicted - cleaned, adjacent),
  };
}

/** Returns the share of shared buffers that new pages pass through; hot pages keep the rest. */
function turnoverOf({ storage: { pool } }: Server): number {
  const step = Math.ceil(pool.sweep.everUsed / SAMPLED_BUFFERS);
  let hot = 0;
  for (let buffer = 0; buffer < pool.sweep.everUsed; buffer += step)
    if (pool.usageCount(buffer) >= HOT) hot += step;
  return Math.max(1, pool.size - hot) / pool.size;
}

/**
 * Returns the writes of a bgwriter that is a turn ahead of the clock hand. It cleans a page as soon
 * as its usage count is 0, which is halfway through a stay of `cycles`. A page that is changed at
 * that count is back there when the hand next passes.
 */
function cleanedEarly(entering: number, changedAgain: number, cycles: number): number {
  const turn = cycles / 2;
  return entering * shareStillDirty(turn) + changedAgain / 2 / Math.max(1, turn);
}

/**
 * Returns the share of pages that no checkpoint has written `cycles` after they became dirty. The
 * waits for the next checkpoint and for a page's turn in it are each uniform over about a cycle.
 */
function shareStillDirty(cycles: number): number {
  const rest = Math.max(0, 2 - cycles);
  return cycles < 1 ? 1 - (cycles * cycles) / 2 : (rest * rest) / 2;
}
