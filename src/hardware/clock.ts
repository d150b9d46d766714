/**
 * A host's wall clock, as gettimeofday() reports it. It can be stepped and can drift at a constant
 * rate. This misleads code that subtracts two readings, but not relative sleeps or monotonic
 * clocks.
 *
 * Left out: ntpd and chrony, which correct drift (give the fault a duration instead), and initial
 * offsets between hosts.
 */
import type { Nanoseconds, Simulation } from '../kernel/index.ts';

const PARTS = 1_000_000;

export class WallClock {
  private readonly sim: Simulation;
  /** The offset from simulated time at `setAt`. */
  private offset: Nanoseconds = 0;
  private setAt: Nanoseconds = 0;
  private partsPerMillion = 0;

  constructor(sim: Simulation) {
    this.sim = sim;
  }

  /** The clock's reading, which equals simulated time unless it was stepped or drifts. */
  get now(): Nanoseconds {
    const { now } = this.sim;
    if (this.partsPerMillion === 0) return now + this.offset;
    return now + this.offset + this.drifted(now - this.setAt);
  }

  /** The simulated time at which the clock will read `time`, unless it is changed first. */
  instantOf(time: Nanoseconds): Nanoseconds {
    if (this.partsPerMillion === 0) return time - this.offset;
    const ahead = time - this.now;
    return this.sim.now + Math.round((ahead * PARTS) / (PARTS + this.partsPerMillion));
  }

  /** Steps the clock forward, or back if `by` is negative. */
  step(by: Nanoseconds): void {
    this.settle();
    this.offset += by;
  }

  /** Adds to the drift rate, in microseconds per second; negative slows the clock. */
  drift(partsPerMillion: number): void {
    this.settle();
    this.partsPerMillion += partsPerMillion;
  }

  private settle(): void {
    this.offset += this.drifted(this.sim.now - this.setAt);
    this.setAt = this.sim.now;
  }

  private drifted(span: Nanoseconds): Nanoseconds {
    return Math.round((span / PARTS) * this.partsPerMillion);
  }
}
