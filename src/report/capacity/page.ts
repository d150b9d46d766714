/** Renders the result of a capacity search as a self-contained HTML page without scripts. */
import type { CapacityReport, VariantCapacity } from '../../sizing/capacity/result.ts';
import { legend } from '../html/chart.ts';
import { DOCUMENT_STYLE } from '../html/document-style.ts';
import { html, type Markup } from '../html/markup.ts';
import { type Assets, renderPage } from '../html/shell.ts';
import { COLOURS } from '../html/shown.ts';
import { pointNames } from '../tables.ts';
import { formatNumber, formatSeconds } from '../units.ts';
import { axesOf, curveOf } from './curve.ts';
import {
  answerOf,
  criterionOf,
  notesOf,
  probeRows,
  summaryRows,
  tps,
  warningsOf,
} from './wording.ts';

const [WIDTH, HEIGHT] = [960, 320];
const [LEFT, RIGHT, TOP, BOTTOM] = [76, 44, 12, 24];

export function renderCapacityHtml(
  { scenario, variants, version }: CapacityReport,
  assets?: Assets,
): string {
  const names = pointNames(variants.map(({ variant }) => variant));
  const details = variants.map(
    (found, i) => html`<details${i === 0 ? ' open' : ''}><summary><strong>${names[i]!}</strong>
</summary><p>${answerOf(found)}</p>${table(probeRows(found))}</details>`,
  );
  const body = html`<h1>Capacity of ${scenario}</h1>
<p><strong>${names[0]!}:</strong> ${answerOf(variants[0]!)}</p>
<p class="facts">${criterionOf(variants)}</p>
${table(summaryRows(variants, names))}
${chart(variants.slice(0, COLOURS.length), names)}
${warningsOf(variants, names).map((text) => html`<p class="doubtful">Warning: ${text}</p>`)}
${notesOf(variants).map((text) => html`<p class="why">${text}</p>`)}
<h2>Loads that were simulated</h2>
${details}
<footer>pgherd ${version}, seed ${variants[0]!.seed}</footer>`;
  const styles = [DOCUMENT_STYLE, assets?.style ?? ''];
  return renderPage({
    title: `Capacity of ${scenario}`,
    body,
    styles,
    scripts: assets ? [assets.script] : [],
  });
}

function table([head, ...rows]: string[][]): Markup {
  return html`<div class="wide"><table><thead>
<tr>${head!.map((cell) => html`<th>${cell}</th>`)}</tr>
</thead>${rows.map((row) => html`<tr>${row.map((cell) => html`<td>${cell}</td>`)}</tr>`)}
</table></div>`;
}

function chart(variants: readonly VariantCapacity[], names: readonly string[]): Markup | null {
  const curves = variants.map(curveOf);
  if (curves.flat().length < 2) return null;
  const axes = axesOf(curves.flat());
  const x = (load: number) => Math.round(LEFT + axes.x(load) * (WIDTH - LEFT - RIGHT));
  const y = (seconds: number) => Math.round(TOP + (1 - axes.y(seconds)) * (HEIGHT - TOP - BOTTOM));
  const all = axes.y.ticks();
  const ticks = all.filter((tick) => all.length < 9 || /^[125]e/.test(tick.toExponential()));
  const heights = ticks.map(
    (tick) => html`<path d="M${LEFT} ${y(tick)}H${WIDTH - RIGHT}"/><text x="${LEFT - 8}"
 y="${y(tick)}" dy="0.32em" text-anchor="end">${formatSeconds(tick)}</text>`,
  );
  const loads = axes.x.ticks(8).map(
    (tick) => html`<text x="${x(tick)}" y="${HEIGHT - 6}"
 text-anchor="middle">${formatNumber(tick)}</text>`,
  );
  const lines = curves.map((curve, i) => {
    const path = curve.map(({ load, latency }) => `${x(load)} ${y(latency.p99!)}`).join('L');
    const dots = curve.map(
      ({ load, latency, passes }) => html`<circle cx="${x(load)}" cy="${y(latency.p99!)}" r="4"
 fill-opacity="${passes ? 1 : 0}">
<title>${tps(load)}: ${formatSeconds(latency.p99!)}</title></circle>`,
    );
    const line = path === '' ? null : html`<path d="M${path}"/>`;
    return html`<g stroke="${COLOURS[i]!}" fill="${COLOURS[i]!}">${line}${dots}</g>`;
  });
  const title = 'p99 latency (log scale) against load in tps; hollow points fail';
  const keys = variants.map((_, i) => ({ name: names[i]!, colour: COLOURS[i]! }));
  return html`<figure><figcaption>${title}${legend(keys)}</figcaption>
<svg viewBox="0 0 ${WIDTH} ${HEIGHT}" role="img" aria-label="${title}">
<g class="grid">${heights}${loads}</g><g class="lines">${lines}</g></svg></figure>`;
}
