import { type Nanoseconds, NEVER } from '../../kernel/time.ts';
import { Histogram, type UsualQuantiles, usualQuantiles } from '../latency/histogram.ts';

/** A source of simulated time. */
export interface Clock {
  readonly now: Nanoseconds;
}

/** The statistics reported for every gauge; null if no time has passed. */
export interface GaugeSummary extends UsualQuantiles {
  mean: number | null;
  min: number | null;
  max: number | null;
  end: number;
}

/** The time spent at each value, in multiples of `unit`. */
export interface GaugeWeights {
  readonly histogram: Histogram;
  readonly unit: number;
}

const WEIGHTS = Symbol('weights');

/** Returns the live histogram behind a summary that a gauge has just made. */
export function weightsOf(summary: GaugeSummary): GaugeWeights | undefined {
  return (summary as { [WEIGHTS]?: GaugeWeights })[WEIGHTS];
}

function withWeights(histogram: Histogram, unit: number, summary: GaugeSummary): GaugeSummary {
  return Object.defineProperty(summary, WEIGHTS, { value: { histogram, unit } });
}

/**
 * A non-negative quantity that keeps its value until it is set again, such as a connection count or
 * queue length. Statistics are time-weighted, so a value held for no time does not count. The
 * exception is a summary's `end` value, which counts towards its minimum and maximum. Quantiles
 * come from a log-linear histogram of multiples of `resolution` (0.4 % error); mean, minimum and
 * maximum are exact.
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

  /** Sets the value. Setting the same value again costs nothing. */
  set(value: number, now = this.clock.now): void {
    if (value === this.current) return;
    if (now !== this.since) this.settle(now);
    this.current = value;
  }

  add(change: number): void {
    this.set(this.current + change);
  }

  /** Resets the statistics at the end of the warm-up, keeping the current value. */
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

  /** The statistics so far, multiplied by `unit`. */
  summary(unit = 1): GaugeSummary {
    const scaled = (value: number | null) => (value === null ? null : value * unit);
    const { current, min, max } = this;
    return withWeights(this.weights, unit * this.resolution, {
      mean: scaled(this.mean),
      min: scaled(min === null ? null : Math.min(min, current)),
      max: scaled(max === null ? null : Math.max(max, current)),
      end: current * unit,
      ...usualQuantiles(this.settled(), (steps) => scaled(this.ofSteps(steps))),
    });
  }

  /** Converts a histogram value, in multiples of `resolution`, to the gauge's unit. */
  private ofSteps(steps: number | null): number | null {
    if (steps === null) return null;
    return Math.min(this.largest, Math.max(this.smallest, steps * this.resolution));
  }

  /** The histogram, updated to the current time. */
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
 * The age of something in nanoseconds, such as the oldest unreplayed WAL or a snapshot. It rises
 * with the clock and drops when a newer item replaces the old one. Between two changes, every age
 * passed through has equal weight.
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

  /** The current age; 0 if there is no item. */
  get value(): Nanoseconds {
    return this.born === NEVER ? 0 : this.clock.now - this.born;
  }

  /** Sets the item's creation time. `NEVER` means there is no item, with an age of 0. */
  bornAt(instant: Nanoseconds, now = this.clock.now): void {
    if (instant === this.born) return;
    this.settle(now);
    this.born = instant;
  }

  /** Resets the statistics at the end of the warm-up, keeping the current item. */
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

  /** The statistics so far, multiplied by `unit` (1e-9 for seconds). */
  summary(unit = 1): GaugeSummary {
    const { count: _, ...statistics } = this.settled().summary(unit);
    return withWeights(this.weights, unit, { ...statistics, end: this.value * unit });
  }

  /** The histogram, updated to the current time. */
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
