/**
 * The hits of a cache whose hit ratio is stated. They are drawn at random, and no key is followed.
 *
 * While a process fills, the chance of a hit grows with the results that it holds. A warm cache
 * holds the misses of one TTL, as it would if all its keys were equally popular.
 */
import { type Nanoseconds, type Random, SECOND } from '../kernel/index.ts';
import { toSeconds } from '../kernel/time.ts';
import type { CacheNode } from './node.ts';

/** An assumed lifetime for the entries of a cache without a TTL. */
const USUAL_LIFETIME: Nanoseconds = 60 * SECOND;

interface StatedOptions {
  readonly hitRatio: number;
  readonly ttl: Nanoseconds | null;
  /** The transactions that the cache answers, each with its number of statements. */
  readonly transactions: ReadonlyMap<string, number>;
  /** How often the clients run them, per second. */
  readonly rate: number;
}

export class StatedHits {
  readonly transactions: StatedOptions['transactions'];
  /** The number of results in a warm cache. */
  readonly warmResults: number;
  private readonly hitRatio: number;
  private readonly random: Random;

  constructor({ hitRatio, ttl, transactions, rate }: StatedOptions, random: Random) {
    const misses = (1 - hitRatio) * rate;
    this.warmResults = Math.max(1, Math.round(misses * toSeconds(ttl ?? USUAL_LIFETIME)));
    this.transactions = transactions;
    this.hitRatio = hitRatio;
    this.random = random;
  }

  /** Draws whether a process has the result that a client asks for. */
  drawHit({ statedResults }: CacheNode): boolean {
    return this.random.chance((this.hitRatio * statedResults) / this.warmResults);
  }
}
