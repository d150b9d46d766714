/**
 * Spatial sampling, for memory too large to simulate page by page (SHARDS: Waldspurger, Park,
 * Garthwaite, Ahmad, "Efficient MRC Construction with SHARDS", FAST 2015). Only pages whose hash is
 * below a threshold are simulated, in proportionally smaller caches. For other pages the outcome is
 * drawn at random. The miss probability is the file's sampled misses divided by its expected number
 * of sampled accesses (SHARDS-adj, section 3.3), so a hot root page does not bias the result
 * whether or not it is sampled.
 *
 * The sample has eight independent parts, each with its own cache. The spread of their estimates
 * gives the error, which covers both the choice of pages and their share of the cache. Sampled
 * accesses may differ from the expected number because of a few hot pages, in which case the
 * difference is all hits; or because of many cold pages, in which case a regression over the parts
 * corrects for it. Both estimates are computed. The one with less spread is reported, with the
 * larger of the two errors, because the smaller would be overconfident.
 *
 * With ten thousand sampled pages, the estimate was within 0.02 of the full pool's hit ratio in 97
 * to 99 % of samples, and within its own error in 99 % (1,800 samples, six distributions and
 * sizes). Adjacent pages are sampled together so that read-ahead and write-back see runs; accuracy
 * then depends on the number of runs.
 *
 * Left out: thresholds that fall as memory fills (fixed-size SHARDS).
 */
import { blockOf, fileOf, hashOf, type Page } from './page.ts';

/** Parts of a sample. */
export const PARTS = 8;
/** Student's t at 99 %, for a mean of eight (7 degrees of freedom) and a regression line (6). */
const T_MEAN = 3.4995;
const T_LINE = 3.7074;

/** `partOf` a page that is not in the sample. */
export const NOT_SAMPLED = -1;

/** An estimated share of all accesses, with a 99 % bound on its error. */
export interface Estimate {
  readonly share: number;
  readonly error: number;
}

export interface SampleSettings {
  /** One page in `oneOf` is simulated. Must be an integer. */
  readonly oneOf: number;
  /** Levels at which an access can end: 2 for a pool alone, 3 with the system's cache. */
  readonly levels: number;
  /** The number of adjacent blocks that are sampled together; a power of 2. */
  readonly stretch: number;
  /** The level assumed for a file with no accesses yet; 0 is the fastest. */
  readonly first: number;
}

/** The access history of one file. */
interface FileHistory {
  /** Sampled accesses, by the level at which they ended. */
  readonly seen: Float64Array;
  /** Accesses of pages outside the sample. */
  others: number;
}

/** A file's history is halved when its expected sampled accesses reach this number. */
const MEMORY = 16_384;
/** The weight of the initial assumption about a file, in sampled accesses. */
const ASSUMED = 4;

export class PageSample {
  readonly oneOf: number;
  readonly levels: number;
  /** All accesses, then sampled accesses by part and level. A copy can be passed to `estimate`. */
  readonly counts: Float64Array;
  private readonly settings: SampleSettings;
  private readonly threshold: number;
  private readonly files = new Map<number, FileHistory>();

  constructor(settings: SampleSettings) {
    const { oneOf, levels } = settings;
    if (!(Number.isInteger(oneOf) && oneOf >= 1)) throw new Error('one of at least 1 is sampled');
    this.settings = settings;
    this.oneOf = oneOf;
    this.levels = levels;
    this.counts = new Float64Array(1 + PARTS * levels);
    this.threshold = 0x1_0000_0000 / oneOf;
  }

  /** The part of the sample that a page is in, from 0; or NOT_SAMPLED. */
  partOf(page: Page): number {
    const place = placeOf(fileOf(page), Math.floor(blockOf(page) / this.settings.stretch));
    return place < this.threshold ? Math.floor((place / this.threshold) * PARTS) : NOT_SAMPLED;
  }

  /** A page of the sample was accessed, and found at a level. */
  found(page: Page, level: number): void {
    this.counts[0]!++;
    this.counts[1 + this.partOf(page) * this.levels + level]!++;
    this.historyOf(fileOf(page)).seen[level]!++;
  }

  /**
   * Draws the level at which an unsampled page, or a run of `pages` adjacent ones, is found.
   * `uniform` is a random number from 0 to 1.
   */
  draw(page: Page, uniform: number, pages = 1): number {
    this.counts[0]! += pages;
    const history = this.historyOf(fileOf(page));
    history.others += pages;
    const expected = history.others / (this.oneOf - 1);
    if (expected >= MEMORY) halveHistory(history);
    let left = uniform * expected;
    for (let level = this.levels - 1; level > 0; level--) {
      left -= history.seen[level]!;
      if (left < 0) return level;
    }
    return 0;
  }

  /** Estimates the share of accesses that ended at `level`, after the `counts` snapshot `since`. */
  estimate(level: number, since?: Float64Array): Estimate {
    const counts = since ? this.counts.map((count, i) => count - since[i]!) : this.counts;
    const expected = counts[0]! / this.oneOf / PARTS;
    if (expected === 0) return { share: 0, error: 1 };
    const parts = Array.from({ length: PARTS }, (_, part) =>
      counts.subarray(1 + part * this.levels, 1 + (part + 1) * this.levels),
    );
    const accesses = parts.map((part) => sum(part) / expected);
    const shares = parts.map((part) =>
      level > 0 ? part[level]! / expected : 1 - sum(part.subarray(1)) / expected,
    );
    const plain = meanOf(shares);
    const line = lineAtOne(accesses, shares);
    const { share } = line.error < plain.error ? line : plain;
    return { share, error: Math.max(plain.error, line.error) };
  }

  private historyOf(file: number): FileHistory {
    const known = this.files.get(file);
    if (known) return known;
    const { levels, first } = this.settings;
    const history = { seen: new Float64Array(levels), others: ASSUMED * (this.oneOf - 1) };
    history.seen[first] = ASSUMED;
    this.files.set(file, history);
    return history;
  }
}

function halveHistory(history: FileHistory): void {
  history.others /= 2;
  for (let level = 0; level < history.seen.length; level++) history.seen[level]! /= 2;
}

function sum(values: Iterable<number>): number {
  let total = 0;
  for (const value of values) total += value;
  return total;
}

function mean(values: readonly number[]): number {
  return sum(values) / values.length;
}

/** The sum of products of two series' deviations from their means. */
function products(a: readonly number[], b: readonly number[]): number {
  const [meanA, meanB] = [mean(a), mean(b)];
  return a.reduce((total, value, i) => total + (value - meanA) * (b[i]! - meanB), 0);
}

function meanOf(shares: readonly number[]): Estimate {
  const variance = products(shares, shares) / (PARTS - 1);
  return { share: mean(shares), error: T_MEAN * Math.sqrt(variance / PARTS) };
}

/** Regresses shares on relative access counts, and evaluates the line at the expected count, 1. */
function lineAtOne(accesses: readonly number[], shares: readonly number[]): Estimate {
  const spread = products(accesses, accesses);
  if (spread === 0) return meanOf(shares); // no line can be drawn
  const slope = products(accesses, shares) / spread;
  const off = 1 - mean(accesses);
  const residual = Math.max(0, products(shares, shares) - slope * slope * spread) / (PARTS - 2);
  const error = T_LINE * Math.sqrt(residual * (1 / PARTS + (off * off) / spread));
  return { share: mean(shares) + slope * off, error };
}

/** From 0 to 2^32, unrelated to the hash by which a page is found in a pool. */
function placeOf(file: number, stretch: number): number {
  return hashOf(stretch ^ 0x2545f491, file) >>> 0;
}
