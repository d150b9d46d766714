/** The table of key figures. Where variants differ, a bar shows each value's relative size. */
import type { RunResult, VariantSummary } from '../../measure/result.ts';
import {
  cell,
  type Figure,
  figuresAsked,
  figuresFor,
  keyFigures,
  NARROW_FIGURES,
} from '../figures.ts';
import { differencesIn, figuresOf, meansOf, withInterval } from '../tables.ts';
import { html, type Markup } from './markup.ts';
import { dot, type Shown, sign } from './shown.ts';

/** With more variants than this, the table has one row per variant and fewer figures. */
const MOST_COLUMNS = 6;
/** No bars are drawn when every value is at least this share of the largest. */
const SAME = 0.95;

interface Column {
  readonly head: Markup;
  valueOf(metric: string): number | null | undefined;
  textOf(metric: string): string;
}

export function figures(shown: readonly Shown[], summary: readonly VariantSummary[] = []): Markup {
  const columns = summary.length > 0 ? overSeeds(shown, summary) : shown.map(ofRun);
  const isNarrow = columns.length > MOST_COLUMNS;
  const asked = chosen(shown, summary, isNarrow);
  const cells = columns.map((column) => asked.map((figure) => cellOf(figure, column, columns)));
  const heads = columns.map(({ head }) => head);
  const further = differences(shown, summary, asked, isNarrow);
  return html`${oriented(asked, heads, cells, isNarrow)}${further}`;
}

/** Renders the differences from the first variant. An asterisk marks significant ones. */
function differences(
  shown: readonly Shown[],
  summary: readonly VariantSummary[],
  asked: readonly Figure[],
  isNarrow: boolean,
): Markup | null {
  const found = differencesIn(summary, asked);
  if (found === null || found.figures.length === 0) return null;
  const heads = found.columns.map(({ name }) => headOf(shown, name));
  const cells = found.columns.map((column) =>
    found.figures.map((figure) => html`<td>${column.cell(figure)}</td>`),
  );
  const title = `${found.title[0]!.toUpperCase()}${found.title.slice(1)}`;
  const table = oriented(found.figures, heads, cells, isNarrow);
  return html`<p class="why">${title}</p>
${table}`;
}

/** Renders one row per figure, or one row per variant if `isNarrow`. */
function oriented(
  asked: readonly Figure[],
  heads: readonly Markup[],
  cells: readonly (readonly Markup[])[],
  isNarrow: boolean,
): Markup {
  const labels = asked.map(({ label }) => html`${label}`);
  if (isNarrow) return tableOf(labels, heads, cells);
  const rows = asked.map((_, i) => cells.map((column) => column[i]!));
  return tableOf(heads, labels, rows);
}

function ofRun({ run, name, colour }: Shown): Column {
  return {
    head: html`${dot(colour)}${sign([run])} ${name}`,
    valueOf: (metric) => run.metrics[metric],
    textOf: (metric) => cell(run, metric),
  };
}

/** Means with their 95 % intervals. */
function overSeeds(shown: readonly Shown[], summary: readonly VariantSummary[]): Column[] {
  return summary.map(({ variant, metrics }) => ({
    head: headOf(shown, variant),
    valueOf: (metric) => metrics[metric]?.mean,
    textOf: (metric) => withInterval(metrics[metric], metric),
  }));
}

function headOf(shown: readonly Shown[], variant: string): Markup {
  const { run, name, colour } = shown.find(({ run }) => run.variant === variant)!;
  return html`${dot(colour)}${sign([run])} ${name}`;
}

function chosen(
  shown: readonly Shown[],
  summary: readonly VariantSummary[],
  isNarrow: boolean,
): readonly Figure[] {
  const runs: RunResult[] = shown.map(({ run }) => run);
  const measured =
    summary.length > 0 ? summary.map(({ metrics }) => ({ metrics: meansOf(metrics) })) : runs;
  if (isNarrow) {
    return figuresFor([...NARROW_FIGURES, ...figuresAsked(NARROW_FIGURES, runs)], measured);
  }
  return summary.length > 0 ? figuresFor(keyFigures(measured), measured) : figuresOf(runs);
}

function cellOf({ metric }: Figure, column: Column, all: readonly Column[]): Markup {
  const text = column.textOf(metric);
  const values = all.map((each) => Math.max(0, each.valueOf(metric) ?? 0));
  const most = Math.max(...values);
  if (Math.min(...values) >= SAME * most) return html`<td>${text}</td>`;
  const share = Math.max(0, column.valueOf(metric) ?? 0) / most;
  return html`<td style="--share:${(100 * share).toFixed(1)}%">${text}</td>`;
}

function tableOf(
  heads: readonly Markup[],
  labels: readonly Markup[],
  rows: readonly (readonly Markup[])[],
): Markup {
  return html`<div class="wide"><table class="figures">
<thead><tr><th></th>${heads.map((head) => html`<th>${head}</th>`)}</tr></thead>
${rows.map((row, i) => html`<tr><th>${labels[i]!}</th>${row}</tr>\n`)}</table></div>
`;
}
