/** The HTML sections on topologies as they are written. */

import type { Scenario } from '../../../scenario/model.ts';
import type { BuiltTopology } from '../../../studies/review/result.ts';
import { withCodeSpans } from '../../html/code-spans.ts';
import { html, type Markup } from '../../html/markup.ts';
import { scrolling } from '../../html/tables-and-tabs.ts';
import { topologySvg } from '../../topology/svg.ts';
import { diagramOf } from '../diagram.ts';
import { specificationSection } from '../purchase/layout.ts';
import { specifiedIn } from '../purchase/wording.ts';
import { aligned, billMarkup } from '../sections.ts';
import type { Rows } from '../table.ts';
import { describeQuestion } from './question.ts';
import { causeLines, recoveryRows } from './recovery.ts';
import { groupRows, serverRows } from './tables.ts';
import { checkLines, noteSentences } from './wording.ts';

/** `rows` has a column for each topology. */
export function sideBySideSection(rows: Rows, legend: string): Markup {
  return html`<h2>Overview</h2>${aligned(rows)}<p class="why">${withCodeSpans(legend)}</p>`;
}

export function writtenSection(topology: BuiltTopology, scenario: Scenario | undefined): Markup {
  const { name, summary, figures } = topology;
  const checks = checkLines(topology).map((text) => html`<li>${withCodeSpans(text)}</li>`);
  const causes = causeLines(topology).map((text) => html`<p>${withCodeSpans(text)}</p>`);
  const recovery = html`<h3>Recovery, at worst</h3>${aligned(recoveryRows(topology))}${causes}`;
  return html`<div class="topology-review"><h2>${name}</h2>
${summary && summary !== name ? html`<p>${summary}</p>` : null}
<p>${describeQuestion(figures)}</p>
${scenario ? scrolling(topologySvg(diagramOf(scenario))) : null}
<h3>Servers at the peak</h3>${aligned(serverRows(figures))}
<h3>Client groups</h3><div class="client-groups">${aligned(groupRows(figures))}</div>
${figures.review.length > 0 ? recovery : null}
${checks.length > 0 ? html`<h3>Other requirements</h3><ul>${checks}</ul>` : null}
<p class="why">${withCodeSpans(noteSentences(topology).join(' '))}</p>
<h3>Monthly bill</h3>${billMarkup(topology)}
${specificationSection(specifiedIn(topology))}</div>\n`;
}
