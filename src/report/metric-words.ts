/** Turns the name of a metric without a row of its own into words. */
import { quotedName, theClients } from '../measure/names.ts';
import { resolveMetric } from '../measure/resolve.ts';

const STATISTICS: Readonly<Record<string, string>> = { p50: 'median', p999: 'p99.9', end: 'final' };

/** Returns "median write latency of the `app` clients" for `clients.app.latency.write.p50`. */
export function metricWords(name: string): string {
  const metric = resolveMetric(name);
  if (metric === null) return name;
  const { label, statistic, scope, subject, prefix, unscoped } = metric;
  const isCompleted = unscoped === 'latency.count';
  const words = isCompleted ? 'completed transactions' : withStatistic(label, statistic);
  if (subject === null) return words;
  if (scope === 'component') return `${words} (${prefix.slice(0, -1)})`;
  if (scope === 'servers') return `${words} on ${subject}`;
  const whose = scope === 'clients' ? theClients(subject) : `${quotedName(subject)} transactions`;
  if (isCompleted && scope === 'transactions') return `completed ${whose}`;
  return `${words} ${metric.definition.meaning.preposition ?? 'of'} ${whose}`;
}

function withStatistic(label: string, statistic: string | null): string {
  if (statistic === null) return label;
  return statistic === 'count'
    ? `${label} count`
    : `${STATISTICS[statistic] ?? statistic} ${label}`;
}
