/** Renders the result of `pgherd size` as one HTML page. */
import type { Ladder } from '../../sizing/ladder/ladder.ts';
import type { Sizing, Winner } from '../../sizing/size/result.ts';
import { ladderText } from '../ladder.ts';
import {
  billRows,
  checkLines,
  costText,
  countsText,
  currentText,
  frontierNote,
  frontierRows,
  headroomLines,
  type Rows,
  reasonText,
} from '../sizing-figures.ts';
import { plainStyle } from '../style.ts';
import { DOCUMENT_STYLE } from './document-style.ts';
import { html, type Markup } from './markup.ts';
import { type Assets, renderPage } from './shell.ts';

export function renderSizingHtml(
  sizing: Sizing,
  version: string,
  ladder: Ladder | null = null,
  assets?: Assets,
): string {
  const { scenario, winner, candidates, runnersUp, warnings } = sizing;
  const losers = runnersUp.map((index) => {
    const each = candidates[index]!;
    return `${costText(each)}, ${each.label}: ${reasonText(each)}`;
  });
  const body = html`<h1>Sizing ${scenario}</h1>
<p class="facts">${currentText(sizing)}</p>
${winner ? winnerMarkup(sizing, winner) : missMarkup(sizing)}
${warnings.length > 0 ? html`<h2>Warnings</h2>${list(warnings)}` : null}
${losers.length > 0 ? html`<h2>Runners-up</h2>${list(losers)}` : null}
<h2>Frontier of cost against latency, loss and downtime</h2>
${tableOf(frontierRows(sizing))}
<p class="why">${frontierNote(sizing)}</p>
${ladder && ladderMarkup(ladder)}
<h2>Search</h2>
<p>${countsText(sizing)}</p>
<footer>pgherd ${version}</footer>`;
  const styles = [DOCUMENT_STYLE, assets?.style ?? ''];
  return renderPage({
    title: `Sizing ${scenario}`,
    body,
    styles,
    scripts: assets ? [assets.script] : [],
  });
}

function winnerMarkup(sizing: Sizing, winner: Winner): Markup {
  return html`<h2>Cheapest that meets the requirements: ${costText(winner)} a month</h2>
${list(winner.shoppingList)}${tableOf(billRows(winner))}
<h2>Requirements and headroom</h2>
${list([...checkLines(sizing, winner), ...headroomLines(winner)])}`;
}

function missMarkup(sizing: Sizing): Markup {
  const { nearestMiss: miss } = sizing;
  return html`<h2>No candidate meets the requirements</h2>
${miss && html`<p>Nearest miss: ${miss.label}, ${costText(miss)} a month</p>`}
${miss && list(checkLines(sizing, miss))}`;
}

function ladderMarkup(ladder: Ladder): Markup {
  const text = ladderText(ladder, plainStyle()).join('\n');
  return html`<h2>Scaling ladder</h2><pre style="overflow-x: auto">${text}</pre>`;
}

function list(items: readonly string[]): Markup {
  return html`<ul>${items.map((item) => html`<li>${item}</li>`)}</ul>`;
}

function tableOf([header, ...rows]: Rows): Markup {
  const body = rows.map(
    ([first, ...rest]) =>
      html`<tr><th>${first!}</th>${rest.map((cell) => html`<td>${cell}</td>`)}</tr>`,
  );
  return html`<table><thead><tr>${header!.map((cell) => html`<th>${cell}</th>`)}</tr></thead>
<tbody>${body}</tbody></table>`;
}
