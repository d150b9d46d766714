import { checksOf } from '../measure/checks.ts';
import type { RunResult } from '../measure/result.ts';
import { metricsOf, parseComparison } from '../scenario/expression.ts';
import { conditionName } from './sqlstates.ts';
import { shorten } from './style.ts';
import { formatValue, unitOf } from './units.ts';

const MOST_ASKED = 12;
const MOST_ERRORS = 3;
const LONGEST_CONDITION = 30;

/** A labelled metric in the results table. */
export interface Figure {
  label: string;
  metric: string;
  /** `always` shows the row even if it is zero; `if any` needs a nonzero value in some run. */
  shown: 'always' | 'if any';
}

const figure = (label: string, metric: string, shown: Figure['shown'] = 'if any'): Figure => ({
  label,
  metric,
  shown,
});

export const KEY_FIGURES: readonly Figure[] = [
  figure('throughput', 'throughput.tps', 'always'),
  figure('read latency, median', 'latency.read.p50'),
  figure('read latency, 99th percentile', 'latency.read.p99'),
  figure('write latency, median', 'latency.write.p50'),
  figure('write latency, 99th percentile', 'latency.write.p99'),
  figure('client errors', 'errors'),
  figure('commits acknowledged', 'commits.acknowledged', 'always'),
  figure('  lost', 'commits.lost', 'always'),
  figure('  not yet replicated', 'commits.unreplicated'),
  figure('commits with unknown outcome', 'commits.unknown'),
  figure('  actually committed', 'commits.phantom'),
  figure('write downtime (RTO)', 'outage.write'),
  figure('read downtime', 'outage.read'),
  figure('failovers', 'failover.count'),
  figure('  failure detection', 'failover.detection.mean'),
  figure('  lease expiry', 'failover.expiry.mean'),
  figure('  leader race', 'failover.race.mean'),
  figure('  promotion', 'failover.promotion.mean'),
  figure('  routing', 'failover.routing.mean'),
  figure('  reconnecting', 'failover.reconnect.mean'),
  figure('  crash to first commit', 'failover.total.mean'),
  figure('switchovers', 'switchover.count'),
  figure('split brain (two primaries)', 'split_brain.duration'),
  figure('  commits during split brain', 'split_brain.commits'),
  figure('stale reads', 'reads.stale'),
  figure('  share of reads', 'reads.stale_fraction'),
  figure('monthly cost', 'cost.monthly'),
];

type Measured = readonly { readonly metrics: RunResult['metrics'] }[];

/** Returns the rows of the wide table: the key figures plus the most common SQLSTATEs. */
export function keyFigures(runs: Measured): Figure[] {
  return KEY_FIGURES.flatMap((each) =>
    each.metric === 'errors' ? [each, ...commonestErrors(runs)] : [each],
  );
}

function commonestErrors(runs: Measured): Figure[] {
  const counts = new Map<string, number>();
  for (const { metrics } of runs) {
    for (const [name, count] of Object.entries(metrics)) {
      if (/^errors\.\w{5}$/.test(name) && count) counts.set(name, (counts.get(name) ?? 0) + count);
    }
  }
  const commonest = [...counts].sort(([, a], [, b]) => b - a).slice(0, MOST_ERRORS);
  return commonest.map(([metric]) => {
    const condition = conditionName(metric.slice('errors.'.length));
    return figure(`  ${shorten(condition, LONGEST_CONDITION)}`, metric);
  });
}

/** The columns of the narrow table, which has one row per run. */
export const NARROW_FIGURES: readonly Figure[] = [
  figure('tps', 'throughput.tps', 'always'),
  figure('read p50', 'latency.read.p50'),
  figure('read p99', 'latency.read.p99'),
  figure('write p50', 'latency.write.p50'),
  figure('write p99', 'latency.write.p99'),
  figure('errors', 'errors'),
  figure('lost', 'commits.lost'),
  figure('outage', 'outage.write'),
  figure('stale', 'reads.stale'),
  figure('cost/month', 'cost.monthly'),
];

/** Drops figures that have no value to show in any of the runs. */
export function figuresFor(figures: readonly Figure[], runs: Measured): Figure[] {
  return figures.filter(({ metric, shown }) =>
    runs.some((run) => {
      const value = run.metrics[metric] ?? null;
      return value !== null && (shown === 'always' || value !== 0);
    }),
  );
}

/** Returns the metrics used by the scenario's checks that are not in `listed`. */
export function figuresAsked(listed: readonly Figure[], runs: readonly RunResult[]): Figure[] {
  const known = new Set(listed.map(({ metric }) => metric));
  const asked: Figure[] = [];
  for (const run of runs) {
    for (const { text } of [...run.observe, ...checksOf(run)]) {
      const parsed = parseComparison(text);
      if (!parsed.ok) continue;
      for (const { name: metric } of metricsOf(parsed.comparison)) {
        if (known.has(metric) || !(metric in run.metrics)) continue;
        known.add(metric);
        asked.push(figure(metric, metric, 'always'));
      }
    }
  }
  return asked.slice(0, MOST_ASKED);
}

export function cell(run: { metrics: RunResult['metrics'] }, metric: string): string {
  return formatValue(run.metrics[metric], unitOf(metric));
}
