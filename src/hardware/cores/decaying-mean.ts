import { exp, type Nanoseconds } from '../../kernel/index.ts';

/** 32 periods of 2^20 ns. */
const HALF_LIFE = 32 * 1_048_576;

/**
 * An exponentially decaying mean with a half-life of 34 ms, as Linux uses for the load of a task
 * and of a core (kernel/sched/pelt.c).
 */
export class DecayingMean {
  private mean = 0;
  private level = 0;
  private since: Nanoseconds = 0;

  at(now: Nanoseconds): number {
    if (now > this.since) {
      const kept = exp((-Math.LN2 * (now - this.since)) / HALF_LIFE);
      this.mean = this.level + (this.mean - this.level) * kept;
      this.since = now;
    }
    return this.mean;
  }

  /** Sets the level from `now` on. */
  set(level: number, now: Nanoseconds): void {
    if (level === this.level) return;
    this.at(now);
    this.level = level;
  }

  /** Adjusts the mean when a task brings or takes away its load history. */
  add(part: number, now: Nanoseconds): void {
    this.mean = Math.max(0, this.at(now) + part);
  }
}
