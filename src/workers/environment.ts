import type { Output } from '../platform/output.ts';
import type { Executor } from './tasks.ts';

/** The parts of a process that the queue's submitters and workers use. */
export interface Environment {
  readonly stderr: Output;
  readonly version: string;
  /** Runs simulations, normally in worker threads. */
  readonly execute: Executor;
  /** Aborted when the user interrupts. */
  readonly interrupted: AbortSignal;
}
