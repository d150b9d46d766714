import type { Nanoseconds } from '../../kernel/time.ts';
import { instant } from '../causes.ts';
import type { Observed } from '../observed.ts';

/** When faults struck and were over: what is promised for the time after them is due after that. */
export class FaultTimes {
  /** The end of the last one, its beginning if it is never undone; without any the run's start. */
  last: Nanoseconds;
  private happened = false;
  private readonly strikes: Int32Array;

  /** `changed` is called at each beginning and end. */
  constructor({ faults, clock, instances, faultVictims }: Observed, changed: () => void) {
    this.last = clock.now;
    this.strikes = new Int32Array(instances.length);
    const note = (by: number) => (at: Nanoseconds, fault: number) => {
      this.last = at;
      this.happened = true;
      for (const server of faultVictims[fault] ?? []) this.strikes[server]! += by;
      changed();
    };
    faults.began.observe(note(1));
    faults.ended.observe(note(-1));
  }

  /** Whether a fault that is not over strikes the server. */
  isStruck(server: number): boolean {
    return this.strikes[server]! > 0;
  }

  /** For a sentence about what came after it. */
  get words(): string {
    return this.happened ? `the last fault was at ${instant(this.last)}` : 'with no fault injected';
  }
}
