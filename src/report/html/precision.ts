/** The confidence intervals of `--precision`, for the first seed of each variant. */

import { formatPercent } from '../../kernel/format.ts';
import { outcomeText, rowOf } from '../precision.ts';
import { html, type Markup } from './markup.ts';
import { detailed, label, type Shown } from './shown.ts';
import { table, tabs, variantsLeftOut } from './tables-and-tabs.ts';

export function precision(all: readonly Shown[]): Markup | null {
  const shown = all.filter(({ run }) => run.precision);
  if (shown.length === 0) return null;
  const runs = shown.flatMap((each) => each.runs);
  const reached = runs.filter((run) => run.precision?.status === 'reached').length;
  const parts = detailed(shown).map((each) => {
    const { intervals, status, notes } = each.run.precision!;
    const outcome = outcomeText(each.run.precision!);
    const rows = [['metric', 'value', 'half-width', 'interval'], ...intervals.map(rowOf)];
    const body = html`<p>${outcome[0]!.toUpperCase()}${outcome.slice(1)}.</p>
${intervals.length > 0 ? table(rows) : null}
${status === 'not steady' ? null : notes.map((note) => html`<p class="why">Note: ${note}</p>`)}`;
    return { label: label(each), body };
  });
  const target = formatPercent(shown[0]!.run.precision!.target, 2);
  return html`<h2>Precision ±${target}, 95% confidence</h2>
${runs.length > 1 ? html`<p>Reached in ${reached} of ${runs.length} runs.</p>` : null}
${all.length === 1 ? parts[0]!.body : tabs('precision', parts)}
${variantsLeftOut(shown.length - parts.length)}`;
}
