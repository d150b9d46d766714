import type { Nanoseconds } from '../kernel/index.ts';

/**
 * Flushes of a drive's volatile cache, the last step of an fsync. The kernel runs one at a time
 * (Linux, block/blk-flush.c), and all requests that arrive meanwhile share the next one. Two
 * concurrent fsyncs therefore wait longer than one, and many hardly longer than two.
 */
export class CacheFlushes {
  /** The start and end of the latest flush, which may be past, running or pending. */
  private from: Nanoseconds = -1;
  private until: Nanoseconds = -1;

  /** The time at which data written at `written` is durable, if a flush takes `duration`. */
  after(written: Nanoseconds, duration: Nanoseconds): Nanoseconds {
    if (written > this.from) {
      this.from = Math.max(written, this.until);
      this.until = this.from + duration;
    }
    return this.until;
  }

  powerOff(): void {
    this.from = this.until = -1;
  }
}
