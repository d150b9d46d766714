import { ALERT_METRICS } from './alerts.ts';
import { type MetricDefinition, type MetricFamily, SUFFIXES } from './family.ts';
import { activityFamily } from './metrics/activity.ts';
import { anomalyFamily } from './metrics/anomalies.ts';
import { commitFamily } from './metrics/commits.ts';
import { conflictFamily } from './metrics/conflicts.ts';
import { costFamily } from './metrics/cost.ts';
import { errorFamily } from './metrics/errors.ts';
import { failoverFamily } from './metrics/failover.ts';
import { latencyFamily } from './metrics/latency.ts';
import { multixactFamily } from './metrics/multixacts.ts';
import { openTransactionFamily } from './metrics/open-transactions.ts';
import { outageFamily } from './metrics/outage.ts';
import { patroniFamily } from './metrics/patroni.ts';
import { positionFamily } from './metrics/positions.ts';
import { procArrayFamily } from './metrics/procarray.ts';
import { readFamily } from './metrics/reads.ts';
import { redundancyFamily } from './metrics/redundancy.ts';
import { replayAgeFamily } from './metrics/replay-age.ts';
import { replicationFamily } from './metrics/replication.ts';
import { semiSyncFamily } from './metrics/semi-sync.ts';
import { serverFamily } from './metrics/servers.ts';
import { slotFamily } from './metrics/slots.ts';
import { splitBrainFamily } from './metrics/split-brain.ts';
import { startupFamily } from './metrics/startup.ts';
import { storeFamily } from './metrics/store.ts';
import { subscriptionFamily } from './metrics/subscriptions.ts';
import { subtransFamily } from './metrics/subtrans.ts';
import { tableFamily } from './metrics/tables.ts';
import { usageFamily } from './metrics/usage.ts';
import { waitFamily } from './metrics/waits.ts';

/** All metric families. A new family needs one file and one line here. */
export const FAMILIES: readonly MetricFamily[] = [
  latencyFamily,
  usageFamily,
  errorFamily,
  commitFamily,
  anomalyFamily,
  readFamily,
  semiSyncFamily,
  subtransFamily,
  outageFamily,
  failoverFamily,
  splitBrainFamily,
  patroniFamily,
  storeFamily,
  serverFamily,
  procArrayFamily,
  tableFamily,
  multixactFamily,
  replicationFamily,
  redundancyFamily,
  replayAgeFamily,
  startupFamily,
  positionFamily,
  conflictFamily,
  slotFamily,
  subscriptionFamily,
  waitFamily,
  activityFamily,
  openTransactionFamily,
  costFamily,
];

/**
 * All metric definitions. In a name, `{a,b}` stands for each listed word, and placeholders such as
 * `<server>`, `<transaction>` or `<sqlstate>` stand for any name of that kind.
 */
export const METRICS: readonly MetricDefinition[] = [
  ...FAMILIES.flatMap(({ metrics }) => metrics),
  ...ALERT_METRICS,
];

/** Each definition with its name split into segments. */
const PATTERNS = METRICS.map((metric) => ({ metric, segments: metric.name.split('.') }));

/** The names that a scenario defines. For an omitted kind, any name is accepted. */
export interface MetricSubjects {
  readonly servers?: readonly string[];
  readonly transactions?: readonly string[];
  readonly clients?: readonly string[];
  readonly alerts?: readonly string[];
}

/** Whether a run can have a metric of this name, suffix included. */
export function knownMetric(name: string, subjects: MetricSubjects = {}): boolean {
  return definitionOf(name, subjects) !== null;
}

/** The definition that matches a metric name, or null if there is none. */
export function definitionOf(name: string, subjects: MetricSubjects = {}): MetricDefinition | null {
  const parts = name.split('.');
  return PATTERNS.find((pattern) => matches(pattern, parts, subjects))?.metric ?? null;
}

/** The index of the family that measures a gauge, named without its suffix; -1 if none does. */
export function familyOfGauge(name: string): number {
  const definition = definitionOf(`${name}.end`);
  if (definition?.kind !== 'gauge') return -1;
  return FAMILIES.findIndex(({ metrics }) => metrics.includes(definition));
}

/** All of a scenario's metric names with their suffixes, in catalog order. */
export function metricNames(subjects: Required<MetricSubjects>): string[] {
  return PATTERNS.flatMap(({ metric, segments }) => {
    const bases = expand(segments, subjects);
    const suffixes = SUFFIXES[metric.kind];
    if (suffixes.length === 0) return bases;
    return bases.flatMap((base) => suffixes.map((suffix) => `${base}.${suffix}`));
  });
}

function matches(
  { metric, segments }: (typeof PATTERNS)[number],
  parts: readonly string[],
  subjects: MetricSubjects,
): boolean {
  const suffixes = SUFFIXES[metric.kind];
  const suffixed = suffixes.length > 0;
  if (parts.length !== segments.length + (suffixed ? 1 : 0)) return false;
  if (suffixed && !suffixes.includes(parts.at(-1)!)) return false;
  return segments.every((segment, i) => {
    const words = wordsOf(segment, subjects);
    return words ? words.includes(parts[i]!) : FREE[segment]!.test(parts[i]!);
  });
}

const FREE: { readonly [placeholder: string]: RegExp } = {
  '<server>': /./,
  '<transaction>': /./,
  '<clients>': /./,
  '<alert>': /./,
  '<table>': /^[A-Za-z_]\w*$/,
  '<slot>': /^[a-z0-9_]+$/,
  '<subscription>': /^[a-z0-9_]+$/,
  '<sqlstate>': /^[0-9A-Z]{5}$/,
  '<type>': /^(Activity|BufferPin|Client|Extension|IO|IPC|Lock|LWLock|Timeout)$/,
  '<event>': /^[A-Za-z]\w*$/,
};

/** The values that a segment can take; null if any name of its kind is allowed. */
function wordsOf(segment: string, subjects: MetricSubjects): readonly string[] | null {
  if (segment === '<server>') return subjects.servers ?? null;
  if (segment === '<transaction>') return subjects.transactions ?? null;
  if (segment === '<clients>') return subjects.clients ?? null;
  if (segment === '<alert>') return subjects.alerts ?? null;
  if (segment.startsWith('<')) return null;
  const choice = /^\{(.*)\}(.*)$/.exec(segment);
  if (!choice) return [segment];
  return choice[1]!.split(',').map((word) => word + choice[2]!);
}

/** The names that a pattern stands for; a free placeholder is left as it is. */
function expand(segments: readonly string[], subjects: MetricSubjects): string[] {
  let names: string[] = [];
  segments.forEach((segment, i) => {
    const words = wordsOf(segment, subjects) ?? [segment];
    if (i === 0) names = [...words];
    else names = names.flatMap((name) => words.map((word) => `${name}.${word}`));
  });
  return names;
}
