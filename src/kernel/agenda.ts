import { lengthened } from './lengthened.ts';
import { type Nanoseconds, NEVER } from './time.ts';

const BUCKETS_PER_LEVEL = 256;
const LEVELS = 7; // 7 bytes hold every whole number that a double holds exactly, below 2^53
const BUCKETS = LEVELS * BUCKETS_PER_LEVEL;
const WORDS = BUCKETS / 32;
const NONE = -1;
/** The last instant that the clock can show. */
const LAST: Nanoseconds = Number.MAX_SAFE_INTEGER;
const IN_HIGH_WORD = 1 / 0x1_0000_0000;

/**
 * The instants at which processes go on, earliest first; equal instants in the order of entry.
 *
 * A radix wheel, base 256. Simulated time only moves forward, so an instant belongs in the bucket
 * named by the highest byte in which it differs from the clock. When the buckets below are empty,
 * the first bucket above is dealt out again relative to its own earliest instant, each entry at
 * most seven times in its life. Entries of one instant always share a bucket, and a bucket is
 * first in, first out: that keeps their order without a sequence number.
 *
 * A process has at most one pending instant, so an entry needs no object: it is the process's
 * small number, linked into its bucket both ways so that it can be taken out again at once.
 */
export class Agenda {
  /** The instant of the entry removed last: the clock. */
  now: Nanoseconds = 0;
  size = 0;

  /** By process. */
  private instants = new Float64Array(0);
  /**
   * Each bucket is a ring of nodes: its own, and those of its processes, which are numbered behind
   * all buckets. At twice a node's number is the next one, and behind that the previous one.
   */
  private links = new Int32Array(2 * BUCKETS);
  /** A bit for each bucket that holds something; behind them one for each word that is not 0. */
  private readonly occupied = new Int32Array(WORDS + 2);
  private nowLow = 0;
  private nowHigh = 0;

  constructor(capacity = 1024) {
    for (let i = 0; i < 2 * BUCKETS; i++) this.links[i] = i >> 1;
    this.makeRoom(capacity);
  }

  /**
   * Enters a process that is not pending, at a whole instant that is not past; one that lies beyond
   * the clock's last comes with that, which is the end of all runs.
   * Throws a RangeError otherwise: the order of all that follows would be wrong without a sign.
   */
  enter(instant: Nanoseconds, process: number): void {
    if (process >= this.instants.length) this.makeRoom(2 * process + 1);
    const isInstant = instant >= this.now && instant <= LAST && instant === Math.floor(instant);
    if (!isInstant || this.isPending(process)) {
      if (!(instant > LAST && instant < NEVER)) this.refuse(instant, process);
      this.enter(LAST, process);
      return;
    }
    this.instants[process] = instant;
    this.size++;
    this.place(BUCKETS + process);
  }

  private refuse(instant: Nanoseconds, process: number): never {
    const reason = this.isPending(process)
      ? `it is pending already, at ${this.instants[process]}`
      : `an instant is a whole number from now (${this.now}) to 2^53 - 1`;
    throw new RangeError(`process ${process} cannot go on at ${instant}: ${reason}`);
  }

  isPending(process: number): boolean {
    const at = 2 * (BUCKETS + process);
    return at < this.links.length && this.links[at] !== NONE;
  }

  /** The instant at which a pending process goes on. */
  instantOf(process: number): Nanoseconds {
    return this.instants[process]!;
  }

  /** Takes a process out again, if it is pending. */
  remove(process: number): void {
    if (this.isPending(process)) this.unlink(BUCKETS + process);
  }

  /** Removes and returns the first process and moves the clock to its instant. Not when empty. */
  removeFirst(): number {
    const { links, instants } = this;
    const bucket = this.firstBucket();
    const isOneInstant = bucket < BUCKETS_PER_LEVEL;
    let first = links[2 * bucket]!;
    for (let node = links[2 * first]!; !isOneInstant && node !== bucket; node = links[2 * node]!) {
      if (instants[node - BUCKETS]! < instants[first - BUCKETS]!) first = node;
    }
    this.unlink(first);
    this.now = instants[first - BUCKETS]!;
    this.nowLow = this.now | 0;
    this.nowHigh = (this.now * IN_HIGH_WORD) | 0;
    if (!isOneInstant && links[2 * bucket] !== bucket) this.dealOut(bucket);
    return first - BUCKETS;
  }

  /** The clock has moved into a bucket, whose entries find closer places now. */
  private dealOut(bucket: number): void {
    const { links } = this;
    let node = links[2 * bucket]!;
    links[2 * bucket] = links[2 * bucket + 1] = bucket;
    this.markEmpty(bucket);
    while (node !== bucket) {
      const following = links[2 * node]!;
      this.place(node);
      node = following;
    }
  }

  private place(node: number): void {
    const { links, occupied } = this;
    const bucket = this.bucketOf(this.instants[node - BUCKETS]!);
    const last = links[2 * bucket + 1]!;
    links[2 * node] = bucket;
    links[2 * node + 1] = last;
    links[2 * last] = links[2 * bucket + 1] = node;
    occupied[bucket >> 5]! |= 1 << (bucket & 31);
    occupied[WORDS + (bucket >> 10)]! |= 1 << ((bucket >> 5) & 31);
  }

  private bucketOf(instant: Nanoseconds): number {
    const high = (instant * IN_HIGH_WORD) | 0;
    const isFar = high !== this.nowHigh;
    const word = isFar ? high : instant | 0;
    const byte = (31 - Math.clz32((word ^ (isFar ? this.nowHigh : this.nowLow)) | 1)) >> 3;
    return ((isFar ? byte + 4 : byte) << 8) | ((word >>> (byte << 3)) & 255);
  }

  private unlink(node: number): void {
    const { links } = this;
    const next = links[2 * node]!;
    const previous = links[2 * node + 1]!;
    links[2 * previous] = next;
    links[2 * next + 1] = previous;
    links[2 * node] = NONE;
    this.size--;
    if (next === previous) this.markEmpty(next); // only the bucket's own node is left
  }

  private firstBucket(): number {
    const { occupied } = this;
    const half = occupied[WORDS] === 0 ? 1 : 0;
    const word = (half << 5) | lowestBit(occupied[WORDS + half]!);
    return (word << 5) | lowestBit(occupied[word]!);
  }

  private markEmpty(bucket: number): void {
    const { occupied } = this;
    const word = bucket >> 5;
    occupied[word]! &= ~(1 << (bucket & 31));
    if (occupied[word] === 0) occupied[WORDS + (word >> 5)]! &= ~(1 << (word & 31));
  }

  private makeRoom(capacity: number): void {
    this.instants = lengthened(this.instants, capacity);
    this.links = lengthened(this.links, 2 * (BUCKETS + capacity), NONE);
  }
}

function lowestBit(word: number): number {
  return 31 - Math.clz32(word & -word);
}
