/** The HTML sections that the report and the form share. One without content is null. */

import type { DesignComparison } from '../../studies/designs/result.ts';
import { type BuiltDesign, isBuilt } from '../../studies/designs/winners.ts';
import type { BuiltTopology } from '../../studies/review/result.ts';
import { withCodeSpans } from '../html/code-spans.ts';
import { html, type Markup } from '../html/markup.ts';
import { table } from '../html/tables-and-tabs.ts';
import { prose } from '../html/without-flags.ts';
import { billTable } from '../sizing-figures.ts';
import { aftermathText, sourcesText } from './aftermath.ts';
import { mergeItems } from './bill-parts.ts';
import { markedName } from './cells.ts';
import { choiceText, marginText, optionRows, withShownOptions } from './choice.ts';
import { featuredOf } from './featured.ts';
import { reviewNote, reviewRows, reviewTitle, survivalText } from './review.ts';
import { roleOf } from './roles.ts';
import { scalingCharts, scalingLines } from './scaling.ts';
import {
  loadNotes,
  loadRows,
  purchaseRows,
  type Rows,
  wordColumns,
  yearNote,
  yearRows,
} from './table.ts';

const NOT_RUN = 'This design was not run, so its hardware and its bill are estimates.';

/** Renders a table, and highlights the cells that mark a miss. `text` has the columns of words. */
export function aligned(rows: Rows, text = wordColumns(rows)): Markup {
  const cells = rows.map((row) =>
    row.map((cell) => (cell.includes('✗') ? html`<b class="bad">${cell}</b>` : cell)),
  );
  return table(cells, { text, kind: 'of-designs' });
}

export function billMarkup({ status, figures }: BuiltDesign | BuiltTopology): Markup {
  const { bill, monthly } = figures;
  const terms = [...new Set(bill.flatMap(({ tariff }) => tariff ?? []))];
  const items = mergeItems(bill).sort((a, b) => (b.monthly ?? 0) - (a.monthly ?? 0));
  return html`${table(billTable(items, monthly))}
${status === 'estimated' ? html`<p class="why">${NOT_RUN}</p>` : null}
${terms.length > 0 ? html`<p>The prices are those of ${terms.join(' and ')}.</p>` : null}`;
}

/** Renders rows that begin with the name of a design, and marks those that the advice names. */
export function withRoles(rows: Rows, comparison: DesignComparison): Markup {
  const built = comparison.designs.filter(isBuilt);
  const roles = new Map(built.map((each) => [markedName(each), roleOf(each.name, comparison)]));
  const marked = rows.map(([name = '', ...cells]) => {
    const role = roles.get(name);
    return [role ? html`${name} <span class="role ${role}">${role}</span>` : name, ...cells];
  });
  return table(marked, { text: wordColumns(rows), kind: 'of-designs' });
}

/** Renders the table for a design review. `remedy` says how to change the response time. */
export function reviewSection(
  design: BuiltDesign | undefined,
  { requiredSurvival }: DesignComparison,
  remedy: string,
): Markup | null {
  if (!design || design.figures.review.length === 0) return null;
  const rows = reviewRows(design, requiredSurvival);
  return html`<h2>${reviewTitle(design)}</h2>
${aligned(rows, [...rows[0]!.keys()])}
<p class="why">${survivalText(design, requiredSurvival)}
${aftermathText(design, true)}
${prose(reviewNote(design, remedy))}
${sourcesText(design)}</p>`;
}

export function choiceSection(comparison: DesignComparison): Markup | null {
  const shown = featuredOf(comparison)
    .map((each) => withShownOptions(each, comparison))
    .filter(({ options }) => options.length > 0);
  if (shown.length === 0) return null;
  return html`<h2>The choice of machine</h2><p class="why">${marginText(comparison)}</p>
${shown.map((design) => html`<h3>${design.name}</h3>${optionsMarkup(design)}`)}`;
}

export function optionsMarkup(design: BuiltDesign): Markup | null {
  if (design.options.length === 0) return null;
  return html`${aligned(optionRows(design))}<p>${withCodeSpans(choiceText(design))}</p>`;
}

export function scalingSection(comparison: DesignComparison): Markup | null {
  const items = scalingLines(comparison).map((line) => html`<li>${withCodeSpans(line)}</li>`);
  if (items.length === 0) return null;
  return html`<h2>As the load grows</h2><ul>${items}</ul>
<div class="design-charts">${scalingCharts(comparison)}</div>
<p class="why">The data keeps its size. A bar ends a curve at the highest load that leaves the
margin.</p>`;
}

export function yearSection(comparison: DesignComparison): Markup | null {
  const rows = yearRows(comparison.designs.filter(isBuilt));
  if (rows.length === 1) return null;
  return html`<h2>Downtime in a year</h2>${withRoles(rows, comparison)}
<p class="why">${withCodeSpans(yearNote(comparison.designs.filter(isBuilt)))}</p>`;
}

export function detailSection(comparison: DesignComparison): Markup | null {
  if (!comparison.designs.some(isBuilt)) return null;
  const notes = loadNotes(comparison).map((note) => html`<p class="why">${note}</p>`);
  return html`<h2>Latency, disks and prices</h2>
${aligned(loadRows(comparison))}${notes}${aligned(purchaseRows(comparison))}`;
}
