/** States the ranges of a result's figures, and the designs that the model cannot tell apart. */
import { counted, formatNumber, formatPercent, significant } from '../kernel/format.ts';
import { type CloseCall, closeCallsOfRuns } from '../measure/close-calls.ts';
import type { Change } from '../measure/regimes.ts';
import type { FigureRange, RunResult } from '../measure/result.ts';
import { confidenceNotes, listed } from './confidence.ts';
import { type Style, wrap } from './terminal/style.ts';
import { pointNames } from './terminal/tables.ts';
import { formatValue, unitOf } from './units.ts';

const MOST_VARIANTS = 6;

const LABELS: Readonly<Record<string, string>> = {
  'throughput.tps': 'throughput',
  'latency.p99': 'p99 latency',
};

const FIGURES: Readonly<Record<CloseCall['figure'], string>> = {
  throughput: 'throughput',
  capacity: 'capacity',
  cpu: 'CPU utilization',
  p99: 'p99 latency',
};

const CHANGES: Readonly<Record<Change, string>> = {
  setting: 'a change on the same hardware',
  hardware: 'a change of hardware',
  regime: 'a change of regime',
};

type Ranged = Pick<RunResult, 'variant' | 'ranges'>;

/** Returns the ranges of each variant's first seed, and the close calls between variants. */
export function rangeNotes(runs: readonly RunResult[]): string[] {
  return [
    ...figureNotes(runs, 'On a real server'),
    ...closeCallNotes(closeCallsOfRuns(runs), runs),
  ];
}

export function rangeLines(runs: readonly RunResult[], style: Style): string[] {
  const lines = (note: string) => wrap(note, style.width - 2, 4).map((line) => `  ${line}`);
  return [
    ...rangeNotes(runs).flatMap(lines),
    ...confidenceNotes(runs).flatMap(lines).map(style.faint),
  ];
}

/** Returns a sentence that starts with `lead` for each of the first variants that have ranges. */
export function figureNotes(runs: readonly Ranged[], lead: string, most = MOST_VARIANTS): string[] {
  const names = namesOf(runs);
  const notes = [...names].flatMap(([variant, name]) => {
    const { ranges } = runs.find((each) => each.variant === variant)!;
    if (!ranges?.figures.length) return [];
    return `${lead}${names.size > 1 ? ` (${name})` : ''}: ${figuresText(ranges.figures)}.`;
  });
  if (notes.length <= most + 1) return notes;
  const rest = counted(notes.length - most, 'more variant');
  return [...notes.slice(0, most), `The JSON has the ranges of ${rest}.`];
}

/** Lists figures with their ranges, and then those whose error no measurement gives. */
export function figuresText(figures: readonly FigureRange[]): string {
  const label = ({ metric }: FigureRange) => LABELS[metric] ?? metric;
  const ranges = figures.flatMap((each) => {
    if (each.low === null) return [];
    const shown = (value: number) => formatValue(significant(value, 2), unitOf(each.metric));
    const low = shown(each.low);
    if (each.high === null) return `${label(each)} from ${low}, unbounded if it saturates`;
    const high = shown(each.high);
    return `${label(each)} ${low === high ? low : `${low} to ${high}`}`;
  });
  const unknown = figures.filter(({ low }) => low === null).map(label);
  const missing = `no measurement gives the error of ${unknown.join(' or ')}`;
  return [...ranges, ...(unknown.length > 0 ? [missing] : [])].join('; ');
}

/** Returns one sentence for each figure and margin, naming the pairs of `runs` within it. */
export function closeCallNotes(calls: readonly CloseCall[], runs: readonly Ranged[]): string[] {
  const names = namesOf(runs);
  const notes = new Map<string, { call: CloseCall; pairs: Set<string> }>();
  for (const call of calls) {
    const key = `${call.figure} ${call.margin && `${call.change} ${call.margin}`}`;
    if (!notes.has(key)) notes.set(key, { call, pairs: new Set() });
    const [a, b] = call.designs.map((variant) => names.get(variant));
    notes.get(key)!.pairs.add(`${a} and ${b} (${gapText(call.factor)})`);
  }
  return [...notes.values()].map(({ call: { figure, change, margin }, pairs }) =>
    margin === null
      ? `No published measurement says whether these really differ in ${FIGURES[figure]}: ` +
        `${listed(pairs)}.`
      : `Closer in ${FIGURES[figure]} than the model can tell: ${listed(pairs)}. Ranking ` +
        `${CHANGES[change]} takes a difference of ${gapText(margin)}.`,
  );
}

function gapText(factor: number): string {
  return factor < 2 ? formatPercent(factor - 1) : `${formatNumber(factor)}×`;
}

/** Returns the short name of each variant, in the order of `runs`. */
function namesOf(runs: readonly Ranged[]): Map<string, string> {
  const variants = [...new Set(runs.map(({ variant }) => variant))];
  const names = pointNames(variants);
  return new Map(variants.map((variant, i) => [variant, names[i]!]));
}
