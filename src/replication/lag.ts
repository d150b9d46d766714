/**
 * Replication lag as shown in pg_stat_replication (walsender.c: LagTrackerWrite, LagTrackerRead).
 * Each send records the flush position and the time. When a reply reaches a recorded position, the
 * lag is the time since that sample, interpolated between samples. It includes the reply's network
 * delay.
 */
import type { Nanoseconds } from '../kernel/index.ts';
import type { Lsn } from '../postgres/lsn.ts';

const SAMPLES = 8192; // LAG_TRACKER_BUFFER_SIZE
/** The initial capacity. Most trackers never need more, and so stay in the CPU cache. */
const FIRST_SAMPLES = 32;

export type LagKind = 0 | 1 | 2; // write, flush, apply

/** Progress through the samples for one of the three reported positions. */
class ReadHead {
  /** The first sample not yet reached. */
  next = 0;
  /** The last sample reached. `at` is -1 when all samples have been reached. */
  lsn: Lsn = 0;
  at: Nanoseconds = -1;
}

export class LagTracker {
  /** A ring buffer of (LSN, time) pairs, indexed by sample number modulo the capacity. */
  private samples = new Float64Array(2 * FIRST_SAMPLES);
  private mask = FIRST_SAMPLES - 1;
  private head = 0; // counts up
  private readonly heads = [new ReadHead(), new ReadHead(), new ReadHead()] as const;

  /** Records that WAL up to `lsn` was ready to send at `now`. */
  note(lsn: Lsn, now: Nanoseconds): void {
    if (this.head > 0 && this.lsnOf(this.head - 1) === lsn) return;
    if (this.head - this.oldest >= this.mask) {
      if (this.mask < SAMPLES - 1) this.grow();
      else this.head--; // full: overwrite the last sample
    }
    const place = 2 * (this.head++ & this.mask);
    this.samples[place] = lsn;
    this.samples[place + 1] = now;
  }

  private lsnOf(sample: number): Lsn {
    return this.samples[2 * (sample & this.mask)]!;
  }

  private instantOf(sample: number): Nanoseconds {
    return this.samples[2 * (sample & this.mask) + 1]!;
  }

  private grow(): void {
    const { samples, mask, head } = this;
    this.mask = 2 * mask + 1;
    this.samples = new Float64Array(2 * samples.length);
    for (let sample = this.oldest; sample < head; sample++) {
      const [from, to] = [2 * (sample & mask), 2 * (sample & this.mask)];
      this.samples[to] = samples[from]!;
      this.samples[to + 1] = samples[from + 1]!;
    }
  }

  private get oldest(): number {
    const { heads } = this;
    return Math.min(heads[0].next, heads[1].next, heads[2].next);
  }

  /** The lag of a reported position; null if the standby has already passed every sample. */
  lagOf(kind: LagKind, lsn: Lsn, now: Nanoseconds): Nanoseconds | null {
    const read = this.heads[kind];
    let { next } = read;
    while (next < this.head && this.lsnOf(next) <= lsn) next++;
    if (next === read.next) return next === this.head ? null : this.between(read, lsn, now);
    const at = this.instantOf(next - 1);
    read.next = next;
    read.lsn = this.lsnOf(next - 1);
    read.at = next === this.head ? -1 : at; // old samples say nothing about the next burst
    return now - at;
  }

  /** Interpolates between the last sample reached and the next one. */
  private between(read: ReadHead, lsn: Lsn, now: Nanoseconds): Nanoseconds | null {
    const { next, lsn: last, at: since } = read;
    if (since < 0) return now - this.instantOf(next); // as if the next one were reached now
    if (lsn < last) return null;
    const share = (lsn - last) / (this.lsnOf(next) - last);
    return now - Math.round(since + share * (this.instantOf(next) - since));
  }
}
