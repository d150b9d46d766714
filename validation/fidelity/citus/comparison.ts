/** A measured Citus figure beside its simulated counterpart. */

export interface Comparison {
  readonly point: string;
  readonly quantity: string;
  readonly measured: number;
  /** NaN if the run gave no value. */
  readonly simulated: number;
  /** The allowed relative error; 0 demands equality, and null marks a figure without a target. */
  readonly tolerance: number | null;
}

export interface CitusExperiment {
  readonly title: string;
  /** The method, and the known causes of misses. */
  readonly notes: string;
  run(): Comparison[];
}

/** The target for latency under injected delay. */
export const LATENCY_TOLERANCE = 0.15;

/** Whether the simulated figure meets its target; null if it has none. */
export function isMet({ measured, simulated, tolerance }: Comparison): boolean | null {
  return tolerance === null ? null : Math.abs(simulated - measured) <= tolerance * measured;
}
