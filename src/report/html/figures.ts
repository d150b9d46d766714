/** The table of key figures. Where variants differ, a bar shows each value's relative size. */
import { isChecked } from '../../measure/checks.ts';
import { listed } from '../../scenario/problem.ts';
import { type Figure, narrowFigures } from '../figures.ts';
import type { Report } from '../report.ts';
import { type Column, type ResultTable, resultTables } from '../result-table.ts';
import { html, type Markup } from './markup.ts';
import { dot, type Shown, sign } from './shown.ts';

/** With more variants than this, the table has one row per variant and fewer figures. */
const MOST_COLUMNS = 6;
/** No bars are drawn when every value is at least this share of the largest. */
const SAME = 0.95;

export function figures(shown: readonly Shown[], { runs, summary }: Report): Markup {
  const isNarrow = shown.length > MOST_COLUMNS;
  const tables = resultTables(summary ? runs : shown.map(({ run }) => run), summary);
  return html`${tables.map((each) => titled(each, shown, isNarrow))}${uncheckedNote(shown)}`;
}

function uncheckedNote(shown: readonly Shown[]): Markup | null {
  const names = shown.flatMap(({ run, name }) => (isChecked(run) ? [] : [name]));
  return names.length === 0 ? null : html`<p class="why">· not checked: ${listed(names)}</p>\n`;
}

function titled(table: ResultTable, shown: readonly Shown[], isNarrow: boolean): Markup {
  const { title, columns } = table;
  const asked = isNarrow ? narrowFigures(table.figures) : table.figures;
  const byVariant = new Map(shown.map((each) => [each.run.variant, each]));
  const heads = columns.map(({ variant, runs }) => {
    const { name, colour } = byVariant.get(variant)!;
    return html`${dot(colour)}${title === null ? html`${sign(runs)} ` : null}${name}`;
  });
  const cells = columns.map((column) =>
    asked.map((figure) =>
      title === null
        ? cellOf(figure, column, columns)
        : html`<td>${column.cell(figure.metric)}</td>`,
    ),
  );
  const caption = title && html`<p class="why">${title[0]!.toUpperCase()}${title.slice(1)}</p>\n`;
  return html`${caption}${oriented(asked, heads, cells, isNarrow)}`;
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

function cellOf({ metric }: Figure, column: Column, all: readonly Column[]): Markup {
  const text = column.cell(metric);
  const values = all.map((each) => Math.max(0, each.value(metric) ?? 0));
  const most = Math.max(...values);
  if (Math.min(...values) >= SAME * most) return html`<td>${text}</td>`;
  const share = Math.max(0, column.value(metric) ?? 0) / most;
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
