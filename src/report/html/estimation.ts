/** The part of the page that explains the estimates of a `--fast` run. */
import type { RunResult } from '../../measure/result.ts';
import { estimationNote, estimationTables } from '../estimation.ts';
import { html, type Markup } from './markup.ts';

const CHARTS =
  'In the charts, throughput and WAL come from the twin; other lines come from the windows.';

export function estimation(runs: readonly RunResult[]): Markup | null {
  const note = estimationNote(runs);
  if (note === null) return null;
  const tables = estimationTables(runs).map(({ title, rows: [head, ...rows] }) => {
    const body = rows.map(
      ([label, ...cells]) =>
        html`<tr><th>${label!}</th>${cells.map((cell) => html`<td>${cell}</td>`)}</tr>\n`,
    );
    return html`<h2>${title}</h2><div class="wide"><table class="figures">
<thead><tr>${head!.map((cell) => html`<th>${cell}</th>`)}</tr></thead>
${body}</table></div>\n`;
  });
  return html`<p class="why">${note} ${CHARTS}</p>\n${tables}`;
}
