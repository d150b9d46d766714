/** Renders a review of topologies as they are written as a document for a reviewer. */

import type { Scenario } from '../../../scenario/model.ts';
import type { BuiltTopology, WrittenComparison } from '../../../studies/review/result.ts';
import { standingOf } from '../../../studies/review/standing.ts';
import { assumptionRows, assumptionSection, otherWarnings } from '../../assumptions.ts';
import { withCodeSpans } from '../../html/code-spans.ts';
import { renderDocument, warningSection } from '../../html/document.ts';
import { html, type Markup } from '../../html/markup.ts';
import { scrolling, table } from '../../html/tables-and-tabs.ts';
import { billTable } from '../../sizing-figures.ts';
import { TOPOLOGY_CSS } from '../../topology/style.ts';
import { topologySvg } from '../../topology/svg.ts';
import { mergeItems } from '../bill-parts.ts';
import { diagramOf } from '../diagram.ts';
import type { PageOptions } from '../page.ts';
import { PAGE_CSS } from '../page-style.ts';
import { type Rows, wordColumns } from '../table.ts';
import { describeQuestion } from './question.ts';
import { causeLines, recoveryRows } from './recovery.ts';
import { groupRows, listBuilt, serverRows, sideBySideRows } from './tables.ts';
import {
  answerSentences,
  checkLines,
  conditionSentences,
  matchSentences,
  noteSentences,
} from './wording.ts';

const BREAK = html`<br>`;
const WRITTEN_CSS = `
#overview .figures tbody th, .client-groups .figures tbody th { white-space: pre; }
.topology-review td { white-space: normal; }
.topology-review h3 { margin: 1rem 0 .3rem; }
@media print { .topology-review { break-before: page; } }`;

/** `scenarios` has the resolved scenario of each topology, by name, for its diagram. */
export function renderWrittenHtml(
  comparison: WrittenComparison,
  scenarios: ReadonlyMap<string, Scenario>,
  { version, command, date }: PageOptions,
): string {
  const built = listBuilt(comparison);
  const warnings = otherWarnings(comparison);
  const sentences = answerSentences(comparison);
  const overview = html`<h2>Overview</h2>${marked(sideBySideRows(built))}
<p class="why">${withCodeSpans(conditionSentences(comparison).join(' '))}</p>`;
  const parts = built.map((each) => topologyMarkup(each, scenarios.get(each.name)));
  return renderDocument({
    title: 'Postgres design review',
    date: date?.toISOString().slice(0, 10),
    facts: 'Each topology was simulated as it is written.',
    answer: html`${sentences.map((text, i) => html`${i ? BREAK : null}${withCodeSpans(text)}`)}`,
    caveat: matchSentences(comparison).join(' '),
    standing: standingOf(comparison),
    sections: [
      ['Overview', overview],
      ['Topologies', html`${parts}`],
      ['Assumptions', assumptionSection(assumptionRows(comparison.assumed))],
      ['Warnings', warningSection(warnings)],
    ],
    warnings: warnings.length,
    command,
    version,
    style: TOPOLOGY_CSS + PAGE_CSS + WRITTEN_CSS,
  });
}

function topologyMarkup(topology: BuiltTopology, scenario: Scenario | undefined): Markup {
  const { name, summary, figures } = topology;
  const checks = checkLines(topology).map((text) => html`<li>${withCodeSpans(text)}</li>`);
  const causes = causeLines(topology).map((text) => html`<p>${withCodeSpans(text)}</p>`);
  const recovery = html`<h3>Recovery, at worst</h3>${marked(recoveryRows(topology))}${causes}`;
  const items = mergeItems(figures.bill).sort((a, b) => (b.monthly ?? 0) - (a.monthly ?? 0));
  return html`<div class="topology-review"><h2>${name}</h2>
${summary && summary !== name ? html`<p>${summary}</p>` : null}
<p>${describeQuestion(figures)}</p>
${scenario ? scrolling(topologySvg(diagramOf(scenario))) : null}
<h3>Servers at the peak</h3>${marked(serverRows(figures))}
<h3>Client groups</h3><div class="client-groups">${marked(groupRows(figures))}</div>
${figures.review.length > 0 ? recovery : null}
${checks.length > 0 ? html`<h3>Other requirements</h3><ul>${checks}</ul>` : null}
<p class="why">${withCodeSpans(noteSentences(topology).join(' '))}</p>
<h3>Monthly bill</h3>${table(billTable(items, figures.monthly))}</div>\n`;
}

function marked(rows: Rows): Markup {
  const cells = rows.map((row) =>
    row.map((cell) => (cell.includes('✗') ? html`<b class="bad">${cell}</b>` : cell)),
  );
  return table(cells, { text: wordColumns(rows), kind: 'of-designs' });
}
