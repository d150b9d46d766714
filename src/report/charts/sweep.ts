/** The figures of a sweep, plotted against its parameter. */
import type { RunResult, VariantSummary } from '../../measure/result.ts';
import { valueText } from '../../scenario/document/sweep.ts';
import {
  parseBandwidth,
  parseCount,
  parseDuration,
  parseFraction,
  parseRate,
  parseSize,
} from '../../scenario/units.ts';
import { type Figure, labelAlone, periodOf, unitOfFigure } from '../figures.ts';
import { type Column, mainResultTable } from '../result-table.ts';
import { standingOf } from '../verdicts.ts';
import { limitsOf } from './limits.ts';
import { type Line, type Point, type Section, STYLES, type XAxis } from './spec.ts';

const PARSERS = [parseCount, parseDuration, parseSize, parseRate, parseBandwidth, parseFraction];

interface Parameter {
  readonly path: string;
  /** The distinct values as written, and their positions on the axis. */
  readonly positions: ReadonlyMap<string, number>;
  readonly isNumeric: boolean;
}

/** Returns the paths that a sweep set for this run; none if the run is not a sweep point. */
export function sweptPathsOf({ variant, set }: RunResult): string[] {
  return Object.keys(set).filter((path) =>
    `,${variant},`.includes(`,${path}=${valueText(set[path])},`),
  );
}

/**
 * Plots each figure that varies against the numeric parameter with the most values, or else against
 * the categorical one. Each combination of the other parameters is a line; `omitted` counts those
 * beyond `STYLES`. `runs` are the sweep's points, with all their seeds. The figures in `first` come
 * before the others, and the scenario's own are plotted even if they do not vary.
 */
export function sweepSection(
  runs: readonly RunResult[],
  summary: readonly VariantSummary[] | undefined,
  first: readonly Figure[],
): Section & { omitted: number } {
  const names = new Set(runs.map(({ variant }) => variant));
  const summaries = summary?.filter(({ variant }) => names.has(variant));
  const [main, ...others] = parametersOf(runs);
  if (!main) return { variants: [], marks: [], charts: [], omitted: 0 };
  const { figures: all, columns } = mainResultTable(runs, summaries);
  const figures = [...first, ...all.filter((a) => !first.some((b) => a.metric === b.metric))];
  const positionOf = (column: Column) => main.positions.get(textOf(column.runs[0]!, main.path))!;
  const allGroups = groupsOf(columns, others);
  const groups = allGroups.slice(0, STYLES);
  for (const [, group] of groups) group.sort((a, b) => positionOf(a) - positionOf(b));
  const estimates = new Map(summaries?.map(({ variant, metrics }) => [variant, metrics]));
  const pointOf = ({ variant, runs }: Column, metric: string): Point => {
    const { low = null, high = null } = estimates.get(variant)?.[metric] ?? {};
    return {
      ...(standingOf(runs) === 'failed' && { look: 'hollow', note: 'a check failed' }),
      ...(low !== null && high !== null && { interval: [low, high] }),
    };
  };
  const linesOf = ({ metric, label }: Figure): Line[] =>
    groups.map(([name, group], style) => ({
      ...(others.length > 0 ? { name, variant: name } : { name: label.replaceAll('`', '') }),
      style,
      x: group.map(positionOf),
      y: group.map((column) => column.value(metric)),
      points: group.map((column) => pointOf(column, metric)),
    }));
  const objectives = runs.flatMap(({ slo = [] }) => slo.map(({ text }) => text));
  const hasChart = ({ metric, isStated }: Figure): boolean => {
    const values = new Set(columns.map((each) => each.value(metric)));
    if (isStated) return [...values].some((value) => value !== null);
    return metric === 'throughput.tps' || (isPlotted(metric) && values.size > 1);
  };
  const charts = figures.filter(hasChart).map((figure) => ({
    title: titleOf(figure),
    series: figure.metric,
    x: axisOf(main),
    unit: unitOfFigure(figure.metric),
    lines: linesOf(figure),
    limits: limitsOf(objectives, figure.metric),
    isSmall: true,
  }));
  const variants = others.length > 0 ? groups.map(([name], style) => ({ name, style })) : [];
  const omitted = allGroups.length - groups.length;
  return { variants, marks: [], charts, omitted };
}

/** Of the periods around an outage, only normal running gets charts. */
function isPlotted(metric: string): boolean {
  return (periodOf(metric).period ?? 'before') === 'before';
}

function textOf({ set }: RunResult, path: string): string {
  return valueText(set[path]);
}

/** Returns the parameters that take several values, the best one for the x axis first. */
function parametersOf(runs: readonly RunResult[]): Parameter[] {
  return [...new Set(runs.flatMap(sweptPathsOf))]
    .map((path) => parameterOf(path, [...new Set(runs.map((run) => textOf(run, path)))]))
    .filter(({ positions }) => positions.size > 1)
    .sort((a, b) => rankOf(b) - rankOf(a) || b.positions.size - a.positions.size);
}

/** Two numbers make no curve, so they rank with categories. */
function rankOf({ isNumeric, positions }: Parameter): number {
  return isNumeric && positions.size > 2 ? 1 : 0;
}

/** A parameter is numeric if all its values are different quantities of one kind. */
function parameterOf(path: string, texts: readonly string[]): Parameter {
  const numbers = PARSERS.map((parse) =>
    texts.map((text) => parse(text)).flatMap((parsed) => (parsed.ok ? [parsed.value] : [])),
  ).find((values) => new Set(values).size === texts.length);
  const positions = new Map(texts.map((text, i) => [text, numbers?.[i] ?? i]));
  return { path, positions, isNumeric: numbers !== undefined };
}

/** Names a setting in words: `workload.clients.app.count` is the number of “app” clients. */
function settingWords(path: string): string {
  const [, group, key] = /^workload\.clients\.([^.]+)\.([^.]+)$/.exec(path) ?? [];
  if (key === 'count') return `number of “${group}” clients`;
  if (key) return `${key} of the “${group}” clients`;
  const setting = /(?:^|\.)postgresql\.(.+)/.exec(path)?.[1];
  return setting ?? path.replace(/^(workload|servers|hardware)\./, '').replaceAll('.', ' ');
}

function axisOf({ path, positions, isNumeric }: Parameter): XAxis {
  const label = settingWords(path);
  if (!isNumeric) return { kind: 'category', label, names: [...positions.keys()] };
  const ticks = [...positions].map(([text, value]) => ({ value, text }));
  return { kind: 'number', label, unit: 'count', ticks: ticks.sort((a, b) => a.value - b.value) };
}

function groupsOf(columns: readonly Column[], others: readonly Parameter[]): [string, Column[]][] {
  const groups = Map.groupBy(columns, ({ runs }) =>
    others.map(({ path }) => `${path.split('.').at(-1)} = ${textOf(runs[0]!, path)}`).join(', '),
  );
  return [...groups];
}

/** Gives the label a capital, unless it begins with a name such as p99 or `pg_wal`. */
function titleOf(figure: Figure): string {
  return labelAlone(figure)
    .replace(/^[a-z](?=[a-z-]*(?:[ ,:]|$))/, (initial) => initial.toUpperCase())
    .replaceAll('`', '');
}
