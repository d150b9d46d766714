import { type Nanoseconds, NEVER } from '../../kernel/time.ts';
import type { Lsn } from '../../postgres/lsn.ts';
import type { Clock, GaugeSummary } from '../gauge.ts';
import { Histogram } from '../histogram.ts';
import type { Entries } from '../journal.ts';
import type { TimedPositions } from './timed-positions.ts';

/**
 * How far one step of one standby (sent, written, flushed, replayed) is behind its primary's
 * flushes: the bytes that it lacks and the age of the oldest of them, both weighted by time. Either
 * changes only when the primary flushes or the step arrives somewhere, so the two lists are merged
 * in the order of time, some while after it all happened.
 */
export class Lag {
  /** The number of the first flush that it has not reached. */
  next = 0;
  private readonly flushes: TimedPositions;
  private readonly clock: Clock;
  private readonly ages = new Histogram();
  private readonly sizes = new Histogram();
  /** Up to when all is accounted for, and the flushes that had been by then. */
  private since: Nanoseconds;
  private counted = 0;
  /** Where the primary was then, and the step. */
  private flushedLsn: Lsn;
  private position: Lsn;

  constructor(flushes: TimedPositions, clock: Clock, position: Lsn) {
    this.flushes = flushes;
    this.clock = clock;
    this.since = clock.now;
    this.position = this.flushedLsn = position;
  }

  /** It has come to these positions. */
  arrive({ numbers, first, end, stride }: Entries): void {
    const { flushes, ages, sizes } = this;
    let { next, since, counted, flushedLsn, position } = this;
    const { lsns, instants, end: known } = flushes;
    const mask = lsns.length - 1;
    let flushedAt = counted < known ? instants[counted & mask]! : NEVER;
    let aging: Nanoseconds = 0;
    let lacking: Nanoseconds = 0;
    for (let i = first; i < end; i += stride) {
      const at = numbers[i]!;
      for (let from = since; ; ) {
        const to = Math.min(flushedAt, at);
        if (flushedLsn > position) {
          sizes.recordWeighted(flushedLsn - position, to - from);
          lacking += to - from;
        }
        if (flushedAt > at) break;
        from = to;
        flushedLsn = lsns[counted++ & mask]!;
        flushedAt = counted < known ? instants[counted & mask]! : NEVER;
      }
      while (next < counted && lsns[next & mask]! <= position) next++;
      const born = next < counted ? instants[next & mask]! : at; // what is older has no age here
      const from = Math.max(since, born);
      if (at > from) ages.recordRise(from - born, at - born);
      aging += at - from;
      since = at;
      position = numbers[i + 1]!;
    }
    ages.recordWeighted(0, since - this.since - aging);
    sizes.recordWeighted(0, since - this.since - lacking);
    Object.assign(this, { next, since, counted, flushedLsn, position });
  }

  /** Accounts for all up to now: it is where it arrived last. */
  settle(): void {
    const numbers = Float64Array.of(this.clock.now, this.position);
    this.arrive({ numbers, first: 0, end: 2, stride: 2 });
  }

  /** Its server leads: it has had all of its own WAL up to now. */
  lead(): void {
    this.next = this.counted = this.flushes.end;
    this.position = this.flushedLsn = this.flushes.newestLsn;
  }

  /** Measured against another history from now on, of which it has no more than `forkLsn`. */
  begin(forkLsn: Lsn): void {
    this.next = this.counted = this.flushes.end;
    this.flushedLsn = forkLsn;
    this.position = Math.min(this.position, forkLsn);
  }

  /** Forgets what has been settled: called when the warm-up ends. */
  restart(): void {
    this.ages.clear();
    this.sizes.clear();
  }

  /** The age of what it lacks, as far as it is settled. */
  inSeconds(): GaugeSummary {
    const { next, counted, since, flushes } = this;
    return {
      end: next < counted ? (since - flushes.atOf(next)) * 1e-9 : 0,
      ...this.ages.summary(1e-9),
    };
  }

  /** How much that is. What it lacks at the end counts for the extremes, as with any `Gauge`. */
  inBytes(): GaugeSummary {
    const end = Math.max(0, this.flushedLsn - this.position);
    const summary = { end, ...this.sizes.summary() };
    if (summary.min === null || summary.max === null) return summary;
    return { ...summary, min: Math.min(summary.min, end), max: Math.max(summary.max, end) };
  }
}
