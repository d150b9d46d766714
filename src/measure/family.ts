import { type Nanoseconds, SECOND } from '../kernel/time.ts';
import type { GaugeSummary } from './gauge.ts';
import type { Histogram } from './histogram.ts';
import type { Observed } from './observed.ts';
import type { SharedMeters } from './shared-meters.ts';

export type MetricKind = 'number' | 'distribution' | 'gauge';

/** Defines a metric, or a set of them if the name has a placeholder such as `<server>`. */
export interface MetricDefinition {
  readonly name: string;
  /** A distribution and a gauge have the suffixes of `SUFFIXES`. */
  readonly kind: MetricKind;
  readonly unit: 'seconds' | 'bytes' | 'bytes/s' | '1/s' | 'fraction' | 'dollars' | 'count';
  readonly doc: string;
}

const QUANTILES = ['p50', 'p90', 'p95', 'p99', 'p999'] as const;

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
  look?(): void;
  /** Writes the metrics. Also called during the run for gauges that alerts read. */
  report(sheet: MetricSheet): void;
}

/** Metrics that belong together: their definitions and how they are measured. */
export interface MetricFamily {
  readonly metrics: readonly MetricDefinition[];
  measure(run: Observed, shared: SharedMeters): Meter;
}

/** Collects a run's metrics by dotted name. A null value means no observations. */
export class MetricSheet {
  readonly values = new Map<string, number | null>();
  /** Latency metrics that are higher if stalled transactions count with their age so far. */
  readonly withUnfinished = new Map<string, number>();
  /** How long the run was observed after its warm-up. */
  readonly elapsed: Nanoseconds;

  constructor(elapsed: Nanoseconds) {
    this.elapsed = elapsed;
  }

  /** A shorter wait at the end of the run is not taken for a stall. */
  get shortestStall(): Nanoseconds {
    return Math.min(SECOND, this.elapsed / 2);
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
