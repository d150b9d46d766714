/** The part of a result that `--precision` adds. */

/** A metric with its 95% confidence interval. The bounds are null with too few observations. */
export interface MetricInterval {
  metric: string;
  value: number | null;
  low: number | null;
  high: number | null;
}

export interface Precision {
  /** The requested half-width of the intervals, as a fraction of each value. */
  target: number;
  /** A run that is `not steady` lasts its whole duration and has no intervals. */
  status: 'reached' | 'not reached' | 'not steady';
  /** The simulated time excluded from the metrics: the scenario's `warmup`, or a longer one. */
  warmupSeconds: number;
  stoppedAtSeconds: number;
  /** The scenario's `duration`. */
  capSeconds: number;
  /** If the target was not reached, the `duration` that it would need; null if unknown. */
  neededSeconds: number | null;
  intervals: MetricInterval[];
  /** Why the run is not steady, or what the intervals leave out. */
  notes: string[];
}
