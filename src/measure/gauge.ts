import { type Nanoseconds, NEVER } from '../kernel/time.ts';
import { Histogram, type UsualQuantiles, usualQuantiles } from './histogram.ts';

/** Who knows what time it is: the simulation. */
export interface Clock {
  readonly now: Nanoseconds;
}

/** The numbers that every gauge in a report has; null if no time has passed. */
export interface GaugeSummary extends UsualQuantiles {
  mean: number | null;
  min: number | null;
  max: number | null;
  end: number;
}

/**
 * A quantity that keeps its value until it is set again: connections, bytes retained, a queue. All
 * its statistics are weighted by time: a value that lasted no time was never there. Quantiles come
 * from a log-linear histogram (0.4 %) of multiples of `resolution`; mean, minimum and maximum are
 * exact. A summary's `end` is a value that is there, however shortly: it counts for minimum and
 * maximum. Values are 0 or more.
 */
export class Gauge {
  private readonly clock: Clock;
  private readonly resolution: number;
  private readonly weights = new Histogram();
  private current: number;
  private since: Nanoseconds;
  private integral = 0;
  private smallest = Number.POSITIVE_INFINITY;
  private largest = Number.NEGATIVE_INFINITY;

  /** `resolution`: 1 for counts, bytes and nanoseconds, 1e-6 for fractions. */
  constructor(clock: Clock, initial = 0, resolution = 1) {
    this.clock = clock;
    this.current = initial;
    this.resolution = resolution;
    this.since = clock.now;
  }

  get value(): number {
    return this.current;
  }

  /** The account is settled when the value changes: the same one again costs nothing. */
  set(value: number, now = this.clock.now): void {
    if (value === this.current) return;
    if (now !== this.since) this.settle(now);
    this.current = value;
  }

  add(change: number): void {
    this.set(this.current + change);
  }

  /** Forgets the past but not the value: called when the warm-up ends. */
  restart(): void {
    this.weights.clear();
    this.integral = 0;
    this.smallest = Number.POSITIVE_INFINITY;
    this.largest = Number.NEGATIVE_INFINITY;
    this.since = this.clock.now;
  }

  /** The mean over time since the start or `restart`; null if no time has passed. */
  get mean(): number | null {
    const { count } = this.settled();
    return count > 0 ? this.integral / count : null;
  }

  get min(): number | null {
    return this.settled().count > 0 ? this.smallest : null;
  }

  get max(): number | null {
    return this.settled().count > 0 ? this.largest : null;
  }

  /** The value that the quantity did not exceed for a share p of the time. */
  quantile(p: number): number | null {
    return this.ofSteps(this.settled().quantile(p));
  }

  /** The usual numbers up to now, each times `unit`. */
  summary(unit = 1): GaugeSummary {
    const scaled = (value: number | null) => (value === null ? null : value * unit);
    const { current, min, max } = this;
    return {
      mean: scaled(this.mean),
      min: scaled(min === null ? null : Math.min(min, current)),
      max: scaled(max === null ? null : Math.max(max, current)),
      end: current * unit,
      ...usualQuantiles(this.settled(), (steps) => scaled(this.ofSteps(steps))),
    };
  }

  /** Of a number of steps that the histogram tells. */
  private ofSteps(steps: number | null): number | null {
    if (steps === null) return null;
    return Math.min(this.largest, Math.max(this.smallest, steps * this.resolution));
  }

  /** With all its time up to now. */
  private settled(): Histogram {
    this.settle(this.clock.now);
    return this.weights;
  }

  private settle(now: Nanoseconds): void {
    const lasted = now - this.since;
    if (lasted <= 0) return;
    this.since = now;
    this.weights.recordWeighted(Math.round(this.current / this.resolution), lasted);
    this.integral += this.current * lasted;
    if (this.current < this.smallest) this.smallest = this.current;
    if (this.current > this.largest) this.largest = this.current;
  }
}

/**
 * How old something is: the age of the oldest WAL not yet replayed, of a snapshot, of a leader's
 * last heartbeat. It rises by itself with the clock and falls when a younger thing takes the place
 * of the old one; between two changes every age on the way weighs the same. In nanoseconds.
 */
export class AgeGauge {
  private readonly clock: Clock;
  private readonly weights = new Histogram();
  private born: Nanoseconds = NEVER;
  private since: Nanoseconds;

  constructor(clock: Clock) {
    this.clock = clock;
    this.since = clock.now;
  }

  /** The age now; 0 while there is nothing. */
  get value(): Nanoseconds {
    return this.born === NEVER ? 0 : this.clock.now - this.born;
  }

  /** What is measured was born at this instant; `NEVER`: there is nothing, its age is 0. */
  bornAt(instant: Nanoseconds, now = this.clock.now): void {
    if (instant === this.born) return;
    this.settle(now);
    this.born = instant;
  }

  /** Forgets the past but not the present: called when the warm-up ends. */
  restart(): void {
    this.weights.clear();
    this.since = this.clock.now;
  }

  get mean(): number | null {
    return this.settled().mean;
  }

  get max(): number | null {
    return this.settled().max;
  }

  quantile(p: number): number | null {
    return this.settled().quantile(p);
  }

  /** The usual numbers up to now, each times `unit` (1e-9 for seconds). */
  summary(unit = 1): GaugeSummary {
    const { count: _, ...statistics } = this.settled().summary(unit);
    return { ...statistics, end: this.value * unit };
  }

  /** With all its time up to now. */
  private settled(): Histogram {
    this.settle(this.clock.now);
    return this.weights;
  }

  private settle(now: Nanoseconds): void {
    const { since, born } = this;
    if (now <= since) return;
    if (born === NEVER) this.weights.recordWeighted(0, now - since);
    else this.weights.recordRise(since - born, now - born);
    this.since = now;
  }
}
