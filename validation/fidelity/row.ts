/**
 * Compares predictions with measurements and judges them against targets. Errors are relative to
 * the measurement, except for ratios, where they are plain differences.
 */
import { mean, median, poissonInterval, spread } from './statistics.ts';

export interface Row {
  readonly experiment: string;
  readonly point: string;
  readonly metric: string;
  readonly measured: number;
  /** Null if the point was not simulated. */
  readonly predicted: number | null;
  readonly error: number | null;
  /** The spread of the measurement's repeats; null if there were none. */
  readonly noise: number | null;
  /** For counts of rare events: the 95% confidence interval of their mean. */
  readonly interval?: readonly [number, number];
}

/** The errors allowed for a group of metrics. */
export interface Target {
  readonly name: string;
  readonly metrics: readonly string[];
  /** The limit on the median error; null if there is none. */
  readonly median: number | null;
  /** The limit on each row's error; null if there is none. */
  readonly worst: number | null;
  /** The error is a plain difference. */
  readonly isDifference: boolean;
  /** An error that is always allowed, in the metric's unit. It replaces the allowance for noise. */
  readonly least?: number;
  /** The metric counts events, and a prediction must lie in the interval of the repeats. */
  readonly isCount?: boolean;
}

const share = (
  name: string,
  metrics: string[],
  worst: number | null,
  middle: number | null = null,
) => ({
  name,
  metrics,
  median: middle,
  worst,
  isDifference: false,
});

export const TARGETS: readonly Target[] = [
  share('throughput', ['tps'], 0.2, 0.1),
  share('pool-limited throughput', ['pool_limited_tps'], 0.1),
  share('CPU-limited throughput through a pooler', ['cpu_limited_tps'], 0.3),
  share('filling a pool', ['first_query_ms', 'tenth_query_ms', 'last_query_ms'], 0.3),
  { ...share('wait for the reserve pool', ['first_reserve_s', 'last_reserve_s'], 0), least: 1 },
  { ...share('outage through a pooler', ['pooled_outage_s'], 0), least: 1 },
  share('latency p50', ['p50_ms'], 0.15),
  share('latency p99', ['p99_ms'], 0.35),
  share('WAL per transaction', ['wal_bytes_per_txn'], 0.1),
  { ...share('hit ratio', ['hit_ratio'], 0.02), isDifference: true },
  share('dead tuples and sizes', ['dead_tuples_max', 'table_bytes_end', 'index_bytes_end'], 0.15),
  { ...share('lost commits', ['lost_commits'], 0), isCount: true },
  share('replication lag', ['write_lag_ms', 'flush_lag_ms', 'replay_lag_ms', 'lag_bytes'], 0.25),
  {
    ...share(
      'cancelled queries',
      ['1', '2', '10', '15'].map((each) => `cancelled_${each}s`),
      0.1,
    ),
    isDifference: true,
  },
  share('planning time', ['plan_ms'], null, 0.25),
  share('execution time', ['exec_ms', 'latency_ms'], null, 0.25),
  share('buffers', ['buffers'], null, 0.25),
  share('WAL of an operation', ['wal_bytes'], null, 0.25),
  share('time of an operation', ['op_ms'], null, 0.25),
  {
    ...share('failover phases', ['old_writes_s', 'outage_s', 'new_leader_s', 'after_lease_s'], 0.2),
    least: 1,
  },
  share('lost commits of an isolated primary', ['lost_commits_cut_off'], 0.2),
  {
    ...share('measurements in the simulated 90% range', ['in_range'], 0),
    isDifference: true,
  },
];

export function targetOf(metric: string): Target | null {
  return TARGETS.find(({ metrics }) => metrics.includes(metric)) ?? null;
}

/** The error that a row may have: the target, or twice the noise floor where that is more. */
export function allowance(row: Pick<Row, 'metric' | 'noise' | 'measured'>): number | null {
  const target = targetOf(row.metric);
  if (target === null) return null;
  const asked = target.worst ?? target.median!;
  if (target.least !== undefined) return Math.max(asked, target.least / Math.abs(row.measured));
  return Math.max(asked, 2 * (row.noise ?? 0));
}

/** Whether a row meets its target; null if it has no target or no prediction. */
export function isWithin(row: Row): boolean | null {
  const { interval, predicted } = row;
  if (interval && predicted !== null) return interval[0] <= predicted && predicted <= interval[1];
  const allowed = allowance(row);
  if (allowed === null || row.error === null) return null;
  return Math.abs(row.error) <= allowed;
}

/** The measurements of one point: the repeats of each metric. */
export type Measured = Readonly<Record<string, readonly number[]>>;
/** The results of a run, by metric. */
export type Predicted = Readonly<Record<string, number | null | undefined>>;

/** The rows of one point; the noise is that of its own repeats alone. */
export function rowsOf(
  experiment: string,
  point: string,
  measured: Measured,
  predicted: Predicted | null,
): Row[] {
  return Object.entries(measured).flatMap(([metric, repeats]): Row[] => {
    if (repeats.length === 0) return [];
    const value = mean(repeats);
    const guess = predicted?.[metric] ?? null;
    const difference = targetOf(metric)?.isDifference ?? false;
    const error = guess === null ? null : errorOf(guess, value, difference);
    const noise = difference ? range(repeats) : spread(repeats);
    const row = { experiment, point, metric, measured: value, predicted: guess, error, noise };
    return [targetOf(metric)?.isCount ? { ...row, interval: poissonInterval(repeats) } : row];
  });
}

function errorOf(predicted: number, measured: number, difference: boolean): number | null {
  if (difference) return predicted - measured;
  if (measured === 0) return predicted === 0 ? 0 : null;
  return (predicted - measured) / Math.abs(measured);
}

function range(values: readonly number[]): number | null {
  return values.length < 2 ? null : Math.max(...values) - Math.min(...values);
}

/** Points that were measured once take the median noise of the repeated ones, by metric. */
export function withNoiseFloor(rows: readonly Row[]): Row[] {
  const floors = new Map(
    [...Map.groupBy(rows, keyOf)].map(([key, group]) => [
      key,
      median(group.flatMap(({ noise }) => (noise === null ? [] : [noise]))),
    ]),
  );
  return rows.map((row) => ({ ...row, noise: row.noise ?? floors.get(keyOf(row)) ?? null }));
}

function keyOf({ experiment, metric }: Row): string {
  return `${experiment} ${metric}`;
}

export interface Verdict {
  readonly target: Target;
  readonly rows: number;
  readonly within: number;
  readonly median: number | null;
  readonly worst: number | null;
  readonly met: boolean;
}

/** How the rows of one experiment do against each target that applies to them. */
export function verdicts(rows: readonly Row[]): Verdict[] {
  return TARGETS.flatMap((target): Verdict[] => {
    const judged = rows.filter(
      (row) => target.metrics.includes(row.metric) && isWithin(row) !== null,
    );
    if (judged.length === 0) return [];
    const errors = judged.flatMap(({ error }) => (error === null ? [] : [Math.abs(error)]));
    const middle = median(errors);
    const within = judged.filter((row) => isWithin(row)).length;
    const medianMet = target.median === null || (middle ?? 0) <= target.median;
    const met = (target.worst === null || within === judged.length) && medianMet;
    const worst = Math.max(0, ...errors);
    return [{ target, rows: judged.length, within, median: middle, worst, met }];
  });
}
