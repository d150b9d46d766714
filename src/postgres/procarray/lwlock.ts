import type { Nanoseconds } from '../../kernel/index.ts';

/**
 * A lightweight lock (lwlock.c), modelled arithmetically.
 *
 * Hold times are known in advance, so the lock needs no holders or queue, only the times until
 * which it is held in shared and in exclusive mode. A request either succeeds at once, at the cost
 * of no event, or returns how long to wait before retrying.
 *
 * This follows lwlock.c: waiters sleep, wake when the lock is freed and retry, and may lose the
 * race. Shared requests pass waiting exclusive ones, so overlapping readers can starve a writer.
 * Grant times match the real lock's, except that a writer that lost a race to readers may lose its
 * turn to a later writer (1 grant in 100 under contention; a test compares with real queueing).
 * Hold times are approximate: a preempted holder keeps a real lock longer.
 */
export class LWLock {
  sharedUntil: Nanoseconds = 0;
  exclusiveUntil: Nanoseconds = 0;
  private readonly clock: { readonly now: Nanoseconds };
  private readonly wake: Nanoseconds;

  /** `wake` is the latency until a woken waiter runs and retries. */
  constructor(clock: { readonly now: Nanoseconds }, wake: Nanoseconds) {
    this.clock = clock;
    this.wake = wake;
  }

  /** Requests shared mode for `hold`. Returns 0 if granted, otherwise the delay before a retry. */
  shared(hold: Nanoseconds): Nanoseconds {
    const { now } = this.clock;
    if (this.exclusiveUntil > now) return this.exclusiveUntil - now + this.wake;
    if (now + hold > this.sharedUntil) this.sharedUntil = now + hold;
    return 0;
  }

  /** Requests exclusive mode for `hold`. Returns 0 if granted, otherwise the retry delay. */
  exclusive(hold: Nanoseconds): Nanoseconds {
    const { now } = this.clock;
    const until = Math.max(this.exclusiveUntil, this.sharedUntil);
    if (until > now) return until - now + this.wake;
    this.exclusiveUntil = now + hold;
    return 0;
  }

  /** Appends an exclusive hold after the current ones, without making the caller wait. */
  occupy(hold: Nanoseconds): void {
    this.exclusiveUntil = Math.max(this.clock.now, this.exclusiveUntil, this.sharedUntil) + hold;
  }
}
