import type { Nanoseconds } from '../kernel/time.ts';

/**
 * Tracks read or write attempts, for one client group or for all, to find the longest time without
 * a success. With a single group, the group and the total share one instance.
 */
export class Demand {
  pending = 0;
  acknowledged = 0;
  attempts = 0;
  slowest: Nanoseconds = 0;
  private longest: Nanoseconds = -1;
  private longestFrom: Nanoseconds = 0;
  /** Since when clients have been waiting for a success; -1 if none is waiting. */
  private missingSince: Nanoseconds = -1;
  /** The time of the last request or rejection. */
  private triedAt: Nanoseconds = 0;

  ask(at: Nanoseconds): void {
    this.pending++;
    this.miss(at);
  }

  /** Records a rejection that happened outside a transaction, such as a failed connection. */
  miss(at: Nanoseconds): void {
    if (this.missingSince < 0) this.missingSince = at;
    this.triedAt = at;
  }

  succeed(at: Nanoseconds, latency: Nanoseconds): void {
    this.pending--;
    this.acknowledged++;
    this.attempts++;
    if (latency > this.slowest) this.slowest = latency;
    const lasted = at - this.missingSince;
    if (this.missingSince >= 0 && lasted > this.longest) {
      this.longest = lasted;
      this.longestFrom = this.missingSince;
    }
    this.missingSince = this.pending > 0 ? at : -1;
  }

  fail(at: Nanoseconds): void {
    this.pending--;
    this.attempts++;
    this.miss(at);
  }

  restart(at: Nanoseconds): void {
    this.acknowledged = this.attempts = this.slowest = 0;
    this.longest = -1;
    if (this.missingSince >= 0) this.missingSince = at;
  }

  /** How long clients have now gone without a success; 0 if they have stopped trying. */
  currentOutage(now: Nanoseconds): Nanoseconds {
    if (this.missingSince < 0) return 0;
    const lasted = now - this.missingSince;
    return this.pending > 0 || now - this.triedAt <= lasted / 2 ? lasted : 0;
  }

  /** The longest interval without a success so far; null if nothing was attempted. */
  longestOutage(now: Nanoseconds): { from: Nanoseconds; lasted: Nanoseconds } | null {
    const { missingSince, longest } = this;
    const open = missingSince < 0 ? -1 : now - missingSince;
    if (open < 0 && longest < 0) return null;
    if (open > longest) return { from: missingSince, lasted: open };
    return { from: this.longestFrom, lasted: longest };
  }
}
