import type { Nanoseconds } from '../kernel/time.ts';
import type { Histogram } from './latency/histogram.ts';
import type { Meaning } from './meaning.ts';
import type { Observed, ObservedComponent } from './observed.ts';
import type { LatencyFigure } from './requests/figures.ts';
import { SHORTEST_STALL } from './requests/stall.ts';
import type { BillItem, MeteredJobs } from './result.ts';
import type { GaugeSummary } from './series/gauge.ts';
import type { SeriesPoints } from './series/series.ts';
import type { SharedMeters } from './shared-meters.ts';
import type { Unfinished } from './unfinished/entry.ts';

export type MetricKind = 'number' | 'distribution' | 'gauge';

/**
 * How `--fast` estimates a metric, from a twin with less data and load or from short windows:
 *
 * - `amount`: the twin's value times the factor; a distribution then has only its mean;
 * - `same`: the twin's value;
 * - `transactions`: the twin's value times what the rates of its client groups were divided by;
 * - `summary`: the mixture of the windows' distributions or gauges;
 * - `mean`: the windows' mean, weighted by time;
 * - `ratio`: the windows' mean, weighted by transactions;
 * - `total`: the windows' counts, extrapolated to the time that they stand for;
 * - `highest`: the highest value of any window;
 * - `bill`: computed from the combined bill.
 */
export type Scaling =
  'amount' | 'same' | 'transactions' | 'summary' | 'mean' | 'ratio' | 'total' | 'highest' | 'bill';

/**
 * The kind of run that can judge a check of a metric:
 *
 * - `window`: a short run at a steady load, as for a rate, a share or a latency;
 * - `total`: the whole run, since the value grows with it; a short one can compare it with zero;
 * - `duration`: the whole run, since the value changes slowly;
 * - `faults`: a run with faults, since the metric describes their effect.
 *
 * The `count` of a distribution that a window judges is a `total`.
 */
export type JudgedBy = 'window' | 'total' | 'duration' | 'faults';

/**
 * The name of a metric, or of a set of them: `{a,b}` stands for each listed word, and a placeholder
 * such as `<server>` for any name of that kind.
 */
export interface MetricName {
  readonly name: string;
  /** A distribution and a gauge have the suffixes of `SUFFIXES`. */
  readonly kind: MetricKind;
  readonly unit: 'seconds' | 'bytes' | 'bytes/s' | '1/s' | 'fraction' | 'dollars' | 'count';
  /**
   * Makes a wrong suffix (`any`), or also a missing one (`optional`), a warning instead of an
   * error, because released versions accept it. New metrics leave this out.
   */
  readonly looseSuffix?: 'any' | 'optional';
  /** Without it, only the whole run judges the metric. */
  readonly judgedBy?: JudgedBy;
}

export interface MetricDefinition extends MetricName {
  readonly meaning: Meaning;
  /** The section in the reference, if neither its family's nor its concern's fits. */
  readonly topic?: string;
  readonly doc: string;
  readonly judgedBy: JudgedBy;
  /**
   * For a distribution that samples only a harm, the last word of the metric beside it that is 0 if
   * there was none. `slo` then takes its statistics as 0.
   */
  readonly isZeroWith?: string;
  /** Without it, the metric is unavailable with `--fast`. */
  readonly scaling?: Scaling | null;
}

/** Sets `looseSuffix` to `optional`. */
export function loose<Metric extends MetricName>(metric: Metric): Metric {
  return { ...metric, looseSuffix: 'optional' };
}

const SHARES: Readonly<Record<string, number>> = {
  p50: 0.5,
  p90: 0.9,
  p95: 0.95,
  p99: 0.99,
  p999: 0.999,
};
const QUANTILES = Object.keys(SHARES);

/** Returns the share that a metric such as `latency.p99` names; undefined for other metrics. */
export function quantileOf(metric: string): number | undefined {
  return SHARES[metric.slice(metric.lastIndexOf('.') + 1)];
}

/** The name suffixes of each kind of metric. */
export const SUFFIXES: { readonly [kind in MetricKind]: readonly string[] } = {
  number: [],
  distribution: ['mean', 'min', 'max', ...QUANTILES, 'count'],
  gauge: ['mean', 'min', 'max', 'end', ...QUANTILES],
};

/** Measures one run. */
export interface Meter {
  /** Resets counters at the end of the warm-up. Ongoing state is kept. */
  restart(): void;
  /** Samples state that has no event. Called about 200 times per run. */
  sample?(): void;
  /** Writes the metrics. Also called during the run for gauges that alerts read. */
  report(sheet: MetricSheet): void;
  /**
   * Returns what the meter's subject still owes, and may raise its metrics on the sheet. Called
   * once when the run is over, after every meter's `report`.
   */
  unfinished?(sheet: MetricSheet): Unfinished[];
  /** Returns the time series to add to the result, by name. They include the warm-up. */
  series?(): { readonly [name: string]: SeriesPoints };
}

/** Combines meters, such as one per server, into one. */
export function allOf(meters: readonly Meter[]): Meter {
  const each = (call: (meter: Meter) => void) => meters.forEach(call);
  return {
    restart: () => each((meter) => meter.restart()),
    sample: () => each((meter) => meter.sample?.()),
    report: (sheet) => each((meter) => meter.report(sheet)),
    unfinished: (sheet) => meters.flatMap((meter) => meter.unfinished?.(sheet) ?? []),
    series: () => Object.assign({}, ...meters.map((meter) => meter.series?.())),
  };
}

/** Metrics that belong together: their definitions and how they are measured. */
export interface MetricFamily {
  readonly metrics: readonly MetricDefinition[];
  /** The values or syntax of each placeholder, such as `table`, that a scenario does not list. */
  readonly placeholders?: { readonly [placeholder: string]: readonly string[] | RegExp };
  /** The family's own section in the reference, if no general section fits. */
  readonly topic?: string;
  /** Returns the family's meter, or null if the run has nothing to measure. */
  measure(run: Observed, shared: SharedMeters): Meter | null;
}

/** A family that measures an optional component, whose events and counters are `State`. */
export interface ComponentFamily<State> extends MetricFamily {
  /** Returns the entry for `Observed.components` that makes this family measure `state`. */
  of(state: State): ObservedComponent;
}

/** Defines a component's family. `measure` is called only in runs that have the component. */
export function componentFamily<State>(
  declaration: Omit<MetricFamily, 'measure'>,
  measure: (state: State, run: Observed, shared: SharedMeters) => Meter,
): ComponentFamily<State> {
  const family: ComponentFamily<State> = {
    ...declaration,
    of: (state) => ({ family, state }),
    measure(run, shared) {
      const own = (run.components ?? []).filter((each) => each.family === family);
      // If several components report the same name, the first one's value is written last.
      const meters = own.toReversed().map(({ state }) => measure(state as State, run, shared));
      return meters.length > 1 ? allOf(meters) : (meters[0] ?? null);
    },
  };
  return family;
}

/** Collects a run's metrics by dotted name. A null value means no observations. */
export class MetricSheet {
  readonly values = new Map<string, number | null>();
  /** The metrics that are worse if the work that is still owed counts. */
  readonly withUnfinished = new Map<string, number>();
  /** The times of waits and jobs as `slo` judges them, where some failed or have not ended. */
  readonly figures = new Map<string, LatencyFigure>();
  /** By a group's prefix, the longest part of its `outage.unwritable` in its working time. */
  readonly unwritableInDemand = new Map<string, number>();
  /** The items behind the `cost` metrics. */
  readonly bill: BillItem[] = [];
  /** The dollars of `bill` that are extrapolated from a time with a fault or a rare job. */
  billedWithFault = 0;
  jobUsage: MeteredJobs = { items: [], cpuTime: [], leastShare: 1 };
  /** Whether the run ends during a recurring job, whose weight would understate its WAL. */
  isInDiscountedJob = false;
  /** How long the run was observed after its warm-up. */
  readonly elapsed: Nanoseconds;

  constructor(elapsed: Nanoseconds) {
    this.elapsed = elapsed;
  }

  /** A shorter wait at the end of the run is not taken for a stall. */
  get shortestStall(): Nanoseconds {
    return Math.min(SHORTEST_STALL, this.elapsed / 2);
  }

  put(name: string, value: number | null): void {
    this.values.set(name, value);
  }

  /** Writes a distribution, scaled by `unit` (1e-9 converts nanoseconds to seconds). */
  distribution(name: string, histogram: Histogram, unit: number): void {
    const summary = histogram.summary(unit);
    for (const suffix of SUFFIXES.distribution) {
      this.put(`${name}.${suffix}`, summary[suffix as keyof typeof summary]);
    }
  }

  /** Notes a lower bound of a metric, if it is above the measured value. */
  raise(name: string, value: number): void {
    const known = this.withUnfinished.get(name) ?? this.values.get(name) ?? 0;
    if (value > known) this.withUnfinished.set(name, value);
  }

  /** Raises a distribution of times to `histogram`, which includes the ages of unfinished work. */
  raiseTimes(name: string, histogram: Histogram): void {
    const summary = histogram.summary(1e-9);
    for (const suffix of ['mean', 'max', ...QUANTILES])
      this.raise(`${name}.${suffix}`, summary[suffix as keyof typeof summary] ?? 0);
  }

  gauge(name: string, summary: GaugeSummary): void {
    for (const suffix of SUFFIXES.gauge) {
      this.put(`${name}.${suffix}`, summary[suffix as keyof typeof summary]);
    }
  }
}

/** The scope of a metric: all transactions, one transaction type or one client group. */
export interface Scope {
  /** Empty, `transactions.NAME.` or `clients.NAME.`. */
  readonly prefix: string;
  /** The client group's index, or null for all. The same holds for `transaction`. */
  readonly group: number | null;
  readonly transaction: number | null;
}

export function scopesOf(run: Observed): Scope[] {
  return [
    { prefix: '', group: null, transaction: null },
    ...run.transactions.map(({ name, index }) => ({
      prefix: `transactions.${name}.`,
      group: null,
      transaction: index,
    })),
    ...run.groups.map(({ options: { name } }, group) => ({
      prefix: `clients.${name}.`,
      group,
      transaction: null,
    })),
  ];
}

/** Repeats definitions for each scope: overall, per transaction type and per client group. */
export function underScopes(metrics: readonly MetricDefinition[]): MetricDefinition[] {
  const scopes = [
    { prefix: '', of: '' },
    { prefix: 'transactions.<transaction>.', of: ' For one transaction type.' },
    { prefix: 'clients.<clients>.', of: ' For one client group.' },
  ];
  return scopes.flatMap(({ prefix, of }) =>
    metrics.map((metric) => ({ ...metric, name: prefix + metric.name, doc: metric.doc + of })),
  );
}
