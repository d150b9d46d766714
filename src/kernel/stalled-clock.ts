import { type Nanoseconds, toSeconds } from './time.ts';

/** The clock is checked whenever the step count has none of these bits set: every 65,536 steps. */
export const CLOCK_CHECK_MASK = 0xffff;

/** A burst may take this many steps at one instant, plus `STEPS_PER_PROCESS` for each process. */
const MOST_STEPS = 1 << 22;
const STEPS_PER_PROCESS = 256;

/** Tells a burst of events at one instant from processes that wake each other forever. */
export class ClockWatch {
  private instant: Nanoseconds = -1;
  private firstStep = 0;

  /** Whether too many steps have been taken since the first call at this instant. */
  hasStalled(now: Nanoseconds, steps: number, processes: number): boolean {
    if (now !== this.instant) {
      this.instant = now;
      this.firstStep = steps;
    }
    return steps - this.firstStep > MOST_STEPS + STEPS_PER_PROCESS * processes;
  }
}

/**
 * The internal error that ends a run whose clock stands still. A generator has no name, so the
 * error is created inside the spinning process and takes the name from its own stack.
 */
export class StalledClockError extends Error {
  constructor(now: Nanoseconds) {
    super();
    const calls = generatorsOn(stackTrace());
    const name = calls.length > 0 ? `process ${calls.join(' > ')}` : 'a process';
    this.message =
      `the simulated clock stands still at ${toSeconds(now)} s: ` +
      `${name} keeps running without letting time pass`;
  }
}

function stackTrace(): string {
  return new Error().stack ?? '';
}

/** The generators on a V8 stack trace, outermost first. Each is followed by a frame for `next`. */
function generatorsOn(stack: string): string[] {
  const frames = stack.matchAll(/at (\S+) \(.*\n\s*at (?:\S+\.)?next \(<anonymous>\)/g);
  return [...frames].map((frame) => frame[1]!).reverse();
}
