import type { Nanoseconds } from '../kernel/index.ts';

/**
 * Schedules a periodic job, such as a heartbeat. If a run overshoots its interval, the next starts
 * immediately and replaces all the missed ticks.
 */
export class Ticks {
  /** The next tick, or the tick of the run in progress. */
  current: Nanoseconds;
  private readonly interval: Nanoseconds;

  constructor(first: Nanoseconds, interval: Nanoseconds) {
    this.current = first;
    this.interval = interval;
  }

  /** Returns the number of ticks before `time`, as if they had begun with the run. */
  countUntil(time: Nanoseconds): number {
    return Math.ceil((time - (this.current % this.interval)) / this.interval);
  }

  /** Drops the ticks before `time` and returns the first that remains. */
  skipTo(time: Nanoseconds): Nanoseconds {
    this.current += this.interval * Math.max(0, Math.ceil((time - this.current) / this.interval));
    return this.current;
  }

  /** Ends the current run and returns the start time of the next. */
  next(now: Nanoseconds): Nanoseconds {
    const passed = Math.floor((now - this.current) / this.interval);
    this.current += this.interval * Math.max(1, passed);
    return Math.max(this.current, now);
  }
}
