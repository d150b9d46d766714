import type { RunResult } from '../measure/result.ts';
import type { Problem } from '../scenario/problem.ts';
import type { Run } from '../scenario/variants.ts';

/** Scenario values to change, by dotted path, as in a variant's `set`. Null removes a key. */
export type Changes = Readonly<Record<string, unknown>>;

export type Derived =
  | { readonly ok: true; readonly run: Run }
  | { readonly ok: false; readonly problems: readonly Problem[] };

export interface SimulationRequest {
  readonly run: Run;
  readonly seed: number;
}

/** How a search loads and runs candidates. The caller decides where the simulations execute. */
export interface Simulator {
  /** Returns `run` with `changes` applied, or the reasons why that is invalid or cannot run. */
  derive(run: Run, changes: Changes): Promise<Derived>;
  /**
   * Runs the requests in parallel and returns their results in request order. Throws if the user
   * interrupts or a run has an internal error.
   */
  simulate(requests: readonly SimulationRequest[]): Promise<RunResult[]>;
}
