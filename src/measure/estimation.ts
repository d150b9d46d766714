/** How the figures of a `--fast` run were estimated. */

/**
 * The source of an estimated metric or series:
 *
 * - `twin-scaled`: the scaled-down twin's value, multiplied by the factor;
 * - `twin`: the twin's value, which does not depend on the scale;
 * - `windows`: the short full-scale windows, weighted by the time that each stands for;
 * - `unavailable`: neither can tell, and the metric is null.
 */
export type Origin = 'twin-scaled' | 'twin' | 'windows' | 'unavailable';

/** A short full-scale run at constant load. Times are in seconds. */
export interface EstimationWindow {
  /** A time of the full run that has this load. */
  at: number;
  /** `peak`, `load` for another level of load, or `job NAME`. */
  label: string;
  seconds: number;
  /** The share of the full run's measured time that the window stands for. */
  weight: number;
  /** Whether it starts without burst credits, because they will have run out. */
  withoutCredits: boolean;
  /** Present if it stands for the time before the run's first checkpoint. */
  withoutCheckpoint?: true;
  tps: number;
  /** Null if no transaction finished. */
  latencyP99: number | null;
  busiest: { resource: string; utilization: number } | null;
}

export interface Estimation {
  /** The twin has this many times less data and load. */
  factor: number;
  windows: EstimationWindow[];
  origins: { readonly [metric: string]: Origin };
  seriesOrigins: { readonly [series: string]: Origin };
}
