import { type Nanoseconds, NEVER, SECOND } from '../../kernel/time.ts';
import type { Observed } from '../observed.ts';

/**
 * Returns how long clients may stay silent after a failure and still count as waiting. Under a load
 * curve or job times, a longer silence means that they had nothing to do, as at night.
 */
export function longestSilence({ groups }: Pick<Observed, 'groups'>): Nanoseconds {
  return groups.some(({ options }) => options.schedule) ? 5 * SECOND : NEVER;
}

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
  private readonly longestSilence: Nanoseconds;
  /** The silence before the pending requests, which is downtime only if one of them fails. */
  private silence: { from: Nanoseconds; to: Nanoseconds } | null = null;

  constructor(longestSilence: Nanoseconds = NEVER) {
    this.longestSilence = longestSilence;
  }

  ask(at: Nanoseconds): void {
    const silence = this.silence ?? this.silenceUntil(at);
    this.pending++;
    this.miss(at);
    this.silence = silence;
  }

  /** Records a rejection that happened outside a transaction, such as a failed connection. */
  miss(at: Nanoseconds): void {
    if (this.missingSince < 0) this.missingSince = at;
    this.triedAt = at;
    this.silence = null;
  }

  succeed(at: Nanoseconds, latency: Nanoseconds): void {
    this.pending--;
    this.acknowledged++;
    this.attempts++;
    if (latency > this.slowest) this.slowest = latency;
    if (this.silence !== null) {
      this.record(this.missingSince, this.silence.from);
      this.record(this.silence.to, at);
      this.silence = null;
    } else if (this.missingSince >= 0) this.record(this.missingSince, at);
    this.missingSince = this.pending > 0 ? at : -1;
  }

  private record(from: Nanoseconds, to: Nanoseconds): void {
    if (to - from <= this.longest) return;
    this.longest = to - from;
    this.longestFrom = from;
  }

  /** Returns the silence since the last failure if it is a long one; otherwise null. */
  private silenceUntil(now: Nanoseconds): { from: Nanoseconds; to: Nanoseconds } | null {
    if (this.pending > 0 || this.missingSince < 0) return null;
    const from = Math.max(this.triedAt, this.missingSince);
    return now - from > this.longestSilence ? { from, to: now } : null;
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
    this.silence = null;
  }

  /** How long clients have now gone without a success; 0 if they have stopped trying. */
  currentOutage(now: Nanoseconds): Nanoseconds {
    if (this.missingSince < 0 || this.silenceUntil(now) !== null) return 0;
    const lasted = now - (this.silence?.to ?? this.missingSince);
    return this.pending > 0 || now - this.triedAt <= lasted / 2 ? lasted : 0;
  }

  /** The longest interval without a success so far; null if nothing was attempted. */
  longestOutage(now: Nanoseconds): { from: Nanoseconds; lasted: Nanoseconds } | null {
    const { longest } = this;
    const silence = this.silence ?? this.silenceUntil(now);
    const before = (silence?.from ?? now) - this.missingSince;
    const after = silence === null ? -1 : now - silence.to;
    const missingSince = silence && after > before ? silence.to : this.missingSince;
    const open = this.missingSince < 0 ? -1 : Math.max(before, after);
    if (open < 0 && longest < 0) return null;
    if (open > longest) return { from: missingSince, lasted: open };
    return { from: this.longestFrom, lasted: longest };
  }
}
