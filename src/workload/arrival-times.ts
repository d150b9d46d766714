/**
 * A Poisson process whose rate varies over time, sampled exactly by inversion: the next arrival is
 * where the integral of the rate has grown by a unit exponential variate (Çinlar, Introduction to
 * Stochastic Processes, 1975, chapter 4).
 */

import { ln } from '../kernel/arithmetic.ts';
import { type Nanoseconds, NEVER, type Random, SECOND } from '../kernel/index.ts';
import { type Schedule, type Segment, segmentsOf } from './load-curve.ts';

export class ArrivalTimes {
  private readonly random: Random;
  private readonly segments: Iterator<Segment, undefined>;
  private segment: Segment | undefined;
  /** The expected number of arrivals between the start of `segment` and the last arrival. */
  private position = 0;

  /** `schedule.ends` must be finite. */
  constructor(schedule: Schedule, random: Random) {
    this.random = random;
    this.segments = segmentsOf(schedule, 0, NEVER);
    this.segment = this.segments.next().value;
  }

  /** Returns the time of the next arrival, or NEVER if there is none. */
  next(): Nanoseconds {
    this.position -= ln(1 - this.random.uniform());
    for (; this.segment; this.segment = this.segments.next().value) {
      const { from, to, first, last } = this.segment;
      const seconds = (to - from) / SECOND;
      const expected = ((first + last) / 2) * seconds;
      if (this.position < expected) {
        // Solves first * t + slope * t * t / 2 = position, in a form that is stable at slope 0.
        const slope = (last - first) / seconds;
        const rate = Math.sqrt(Math.max(0, first * first + 2 * slope * this.position));
        const after = this.position && (2 * this.position) / (first + rate);
        return Math.min(to - 1, from + Math.floor(after * SECOND));
      }
      this.position -= expected;
    }
    return NEVER;
  }
}
