/** Picks the figures that matter from the results table, and states them in two sentences. */
import { pairedDifference } from '../../measure/statistics/estimates.ts';
import { DERIVED, unitOfFigure } from '../figures.ts';
import type { Column, ResultTable } from '../result-table.ts';
import { formatValue } from '../units.ts';
import { type Content, html, Markup } from './markup.ts';
import { joined, named } from './prose.ts';

interface Topic {
  readonly metric: string;
  /** A singular noun phrase. */
  readonly noun: Content;
  /** The value counts things that `noun` names. */
  readonly isCount?: true;
  /** Variants differ if the highest value is at least this multiple of the lowest. */
  readonly ratio: number;
}

/** Harm, worst first. It is stated whenever it occurs. */
const HARMS: readonly Topic[] = [
  { metric: 'commits.lost', noun: 'lost commit', isCount: true, ratio: 1.2 },
  { metric: 'split_brain.duration', noun: 'the time with two primaries', ratio: 1.2 },
  { metric: 'outage.write', noun: 'write downtime', ratio: 1.2 },
  { metric: DERIVED.conflicts, noun: 'recovery conflict', isCount: true, ratio: 1.2 },
  { metric: 'reads.stale', noun: 'stale read', isCount: true, ratio: 1.2 },
  { metric: 'errors', noun: 'client error', isCount: true, ratio: 1.2 },
];
const WORST_GROUP: Topic = {
  metric: DERIVED.writeDowntime,
  noun: 'the worst write downtime of a client group',
  ratio: 1.2,
};
const THROUGHPUT: Topic = { metric: 'throughput.tps', noun: 'throughput', ratio: 1.1 };
const LATENCIES: readonly Topic[] = [
  { metric: 'latency.write.p99', noun: 'write latency (p99)', ratio: 1.25 },
  { metric: 'latency.read.p99', noun: 'read latency (p99)', ratio: 1.25 },
  { metric: 'latency.write.p50', noun: 'median write latency', ratio: 1.15 },
  { metric: 'latency.read.p50', noun: 'median read latency', ratio: 1.15 },
];
const LAG: Topic = { metric: DERIVED.lag, noun: 'max replay lag', ratio: 2 };
const COST: Topic = { metric: 'cost.monthly', noun: 'the monthly cost', ratio: 1.02 };
/** A replay lag below this many seconds is not worth a mention. */
const LONG_LAG = 1;

/** A topic's lowest and highest value among the variants that have one. */
interface Spread extends Topic {
  readonly low: Column;
  readonly high: Column;
  readonly factor: number;
  readonly differs: boolean;
}

/** Returns a sentence on harm, if there was any, and one on performance and cost. */
export function findings(table: ResultTable, names: readonly string[], noun: string): Markup[] {
  const { columns } = table;
  const spreads = (topics: readonly Topic[]) => topics.flatMap((each) => spreadOf(each, columns));
  const differing = (topics: readonly Topic[]) => spreads(topics).filter((each) => each.differs);
  const widest = (all: Spread[]) => all.sort((a, b) => b.factor - a.factor || 0).slice(0, 1);
  const onlyConflicts = columns.every(
    (each) => each.value('errors') === each.value(DERIVED.conflicts),
  );
  const hasWorstGroup = table.figures.some(({ metric }) => metric === DERIVED.writeDowntime);
  const topics = HARMS.map((each) =>
    hasWorstGroup && each.metric === 'outage.write' ? WORST_GROUP : each,
  );
  const harms = spreads(topics.filter(({ metric }) => metric !== 'errors' || !onlyConflicts))
    .sort((a, b) => Number(b.differs) - Number(a.differs))
    .slice(0, 2);
  const latency = widest(differing(LATENCIES));
  const isRepeated = (metric: string) => latency.length > 0 && metric.includes('latency');
  const checked = table.figures.flatMap(({ label, metric }) =>
    label === metric && !isRepeated(metric)
      ? [{ metric, noun: html`<code>${metric}</code>`, ratio: 1.5 }]
      : [],
  );
  const speed = [
    ...differing([THROUGHPUT]),
    ...latency,
    ...differing([LAG]).filter(({ high }) => high.value(LAG.metric)! >= LONG_LAG),
    ...(harms.some((each) => each.differs) ? [] : widest(differing(checked))),
  ];
  const cost = differing([COST]);
  const differences = [...speed.slice(0, harms.length > 1 ? 1 : 2), ...cost];
  const usual = [...spreads([THROUGHPUT]), ...spreads(LATENCIES).slice(0, 1), ...spreads([COST])];
  return [harms, differences.length > 0 ? differences : usual]
    .filter((some) => some.length > 0)
    .map((some) => sentence(some, columns, names, noun));
}

/** Returns nothing if the topic is zero or unknown in every variant. */
function spreadOf(topic: Topic, columns: readonly Column[]): Spread[] {
  const value = (column: Column) => column.value(topic.metric)!;
  const known = columns.filter((each) => value(each) !== null);
  if (!known.some((each) => value(each) > 0)) return [];
  const low = known.reduce((a, b) => (value(b) < value(a) ? b : a));
  const high = known.reduce((a, b) => (value(b) > value(a) ? b : a));
  const factor = value(high) / value(low);
  const differs = factor >= topic.ratio && (value(low) === 0 || !isNoise(topic, low, high));
  return [{ ...topic, low, high, factor, differs }];
}

/** Whether the 95 % interval of the difference, paired by seed, includes zero. */
function isNoise({ metric }: Topic, low: Column, high: Column): boolean {
  const values = ({ runs }: Column) => runs.map(({ metrics }) => metrics[metric] ?? null);
  if (low.runs.length !== high.runs.length) return false;
  return (pairedDifference(values(low), values(high))?.low ?? 1) <= 0;
}

function sentence(
  spreads: readonly Spread[],
  columns: readonly Column[],
  names: readonly string[],
  variants: string,
): Markup {
  const isEverywhere = ({ metric, differs }: Spread) =>
    !differs && columns.length > 1 && columns.every((each) => each.value(metric) !== null);
  const clauses = spreads.map((spread) => {
    const { metric, noun, isCount, low, high, differs } = spread;
    const stated = (value: string) => {
      if (!isCount) return html`${noun} is ${value}`;
      return value === '1' ? html`there is 1 ${noun}` : html`there are ${value} ${noun}s`;
    };
    const [least, most] = [valueText(low, metric), valueText(high, metric)];
    const having = (end: Column) =>
      named(
        names.filter((_, i) => columns[i]!.value(metric) === end.value(metric)),
        2,
      );
    const other = low.value(metric) === 0 && !least.startsWith('at') ? 'none' : least;
    if (differs) return html`${stated(most)} in ${having(high)} but ${other} in ${having(low)}`;
    const range = least === most ? most : `${least} to ${most}`;
    const isAlone = low === high && columns.length > 1 && !isEverywhere(spread);
    const where = isEverywhere(spread) && !spreads.every(isEverywhere) ? ' throughout' : '';
    return html`${stated(range)}${isAlone ? html` in ${having(high)}` : where}`;
  });
  const opening = spreads.every(isEverywhere) ? `in every ${variants}, ` : '';
  const list = spreads.some(({ differs }) => differs)
    ? joined(clauses, '; ')
    : joined(clauses, ', ', ' and ');
  const { text } = html`${opening}${list}.`;
  return new Markup(text.replace(/^[a-z]/, (first) => first.toUpperCase()));
}

function valueText(column: Column, metric: string): string {
  const text = formatValue(column.value(metric), unitOfFigure(metric));
  return column.cell(metric).startsWith('≥') ? `at least ${text}` : text;
}
