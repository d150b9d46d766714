/**
 * Learns from sampled pages (`sampling.ts`) at which level of the caches an access finds its page,
 * and draws that level for other pages. Each file has one history for each context of an access.
 *
 * For an access without a context, the miss probability is the file's sampled misses divided by
 * its expected number of sampled accesses (SHARDS-adj, section 3.3), so a hot page does not bias
 * the result whether or not it is sampled. In any other context it is the sample's share of misses.
 */
import { fileOf, type Page } from './page.ts';

/** The levels at which an access can find its page. */
export const IN_BUFFERS = 0;
export const IN_PAGE_CACHE = 1;
export const ON_DISK = 2;
const LEVELS = 3;

/**
 * What is known about a page before its access. A level as a context means that the preceding
 * block has just been found there, as happens in a scan.
 */
export type Context = number;
/** The page changed so recently that separated storage has not applied the change yet. */
export const UNAPPLIED: Context = 3;
export const NO_CONTEXT: Context = 4;
/** Like UNAPPLIED, for a page that was added to its file while this server was a standby. */
export const ADDED_BY_PRIMARY: Context = 5;
/** Like UNAPPLIED, for an older page on a standby, where a change loads no page. */
export const CHANGED_BY_PRIMARY: Context = 6;
const CONTEXTS = 7;

interface History {
  /** Sampled accesses, by the level at which they ended. */
  readonly seen: Float64Array;
  /** The number of sampled accesses: expected without a context, and counted with one. */
  accesses: number;
}

/** A history is halved at this many accesses, so that it follows a cache that is filling. */
const MEMORY = 512;
/** The weight of the initial assumption about a file, in sampled accesses. */
const ASSUMED = 4;

export class LevelHistory {
  private readonly histories = new Map<number, History>();
  /** The sampled accesses that are expected for each other access. */
  private readonly sampledPerOther: number;
  private readonly first: number;

  /** One page in `oneOf` is sampled. `first` is the level assumed for a file not yet accessed. */
  constructor(oneOf: number, first: number) {
    this.sampledPerOther = 1 / (oneOf - 1);
    this.first = first;
  }

  /** Records the level at which a sampled page was found. */
  learn(page: Page, context: Context, level: number): void {
    const history = this.historyOf(page, context);
    history.seen[level]!++;
    if (context !== NO_CONTEXT) addAccesses(history, 1);
  }

  /** Draws the level of a page outside the sample. `uniform` is a random number from 0 to 1. */
  draw(page: Page, context: Context, uniform: number): number {
    const history = this.historyOf(page, context);
    if (context === NO_CONTEXT) addAccesses(history, this.sampledPerOther);
    const { seen, accesses } = history;
    // By chance, the sample may have more misses than accesses were expected.
    const misses = seen[ON_DISK]! + seen[IN_PAGE_CACHE]!;
    const place = uniform * Math.max(accesses, misses);
    if (place < seen[ON_DISK]!) return ON_DISK;
    return place < misses ? IN_PAGE_CACHE : IN_BUFFERS;
  }

  private historyOf(page: Page, context: Context): History {
    const key = fileOf(page) * CONTEXTS + context;
    const known = this.histories.get(key);
    if (known) return known;
    const history = { seen: new Float64Array(LEVELS), accesses: ASSUMED };
    history.seen[this.assumedLevel(context)] = ASSUMED;
    this.histories.set(key, history);
    return history;
  }

  /** Returns the level that is assumed in a context until sampled accesses show another. */
  private assumedLevel(context: Context): number {
    if (context === NO_CONTEXT || context === CHANGED_BY_PRIMARY) return this.first;
    // Replay on separated storage loads no page, so a standby lacks a new one until it is read.
    if (context === ADDED_BY_PRIMARY) return ON_DISK;
    return context === UNAPPLIED ? IN_BUFFERS : context;
  }
}

function addAccesses(history: History, accesses: number): void {
  history.accesses += accesses;
  if (history.accesses < MEMORY) return;
  history.accesses /= 2;
  for (let level = 0; level < LEVELS; level++) history.seen[level]! /= 2;
}
