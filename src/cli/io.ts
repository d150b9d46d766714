import type { Model } from '../workers/model.ts';
import type { Executor } from '../workers/tasks.ts';
import type { TerminalEnvironment } from './terminal.ts';

/** An output stream of the process, or a string buffer in tests. */
export interface Output {
  write(text: string): unknown;
  /** Marks a terminal control sequence as pgherd's own, so that `write` does not escape it. */
  readonly control?: (sequence: string) => string;
  readonly isTTY?: boolean | undefined;
  readonly columns?: number | undefined;
}

/** A command's environment. Results go to `stdout`, everything else to `stderr`. */
export interface Io {
  readonly stdout: Output;
  readonly stderr: Output;
  readonly env: TerminalEnvironment;
  readonly version: string;
  readonly model: Model;
  /** Runs simulations, normally in worker threads. */
  readonly execute: Executor;
  /** Aborted when the user interrupts. */
  readonly interrupted: AbortSignal;
  /** The folder of the bundled scenarios. */
  readonly scenarios: string;
}
