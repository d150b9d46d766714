/** The part of the page that explains the estimates of a `--fast` run. */
import type { RunResult } from '../../measure/result.ts';
import { estimationNote, estimationTables } from '../estimation.ts';
import { html, type Markup } from './markup.ts';
import { table } from './tables-and-tabs.ts';

const CHARTS =
  'In the charts, throughput and WAL come from the scaled-down copy; other lines come from ' +
  'the full-scale runs.';

export function estimation(runs: readonly RunResult[]): Markup | null {
  const note = estimationNote(runs);
  if (note === null) return null;
  const tables = estimationTables(runs).map(
    ({ title, rows }) => html`<h3>${title}</h3>${table(rows)}`,
  );
  return html`<p class="why">${note} ${CHARTS}</p>\n${tables}`;
}
