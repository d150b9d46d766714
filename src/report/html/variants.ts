/** Lists the variants that have a description, each with its harm and its verdict. */

import { harmsOf } from '../harm.ts';
import { descriptionOf } from '../names.ts';
import type { Report } from '../report.ts';
import { outcomeText } from '../terminal/variants.ts';
import { html, type Markup } from './markup.ts';
import { detailed, type Shown, sign } from './shown.ts';
import { variantsLeftOut } from './tables-and-tabs.ts';

const MOST_LISTED = 40;

export function variantList(shown: readonly Shown[], report: Report): Markup | null {
  const described = shown.filter(({ run }) => descriptionOf(run, report) !== '');
  if (described.length === 0) return null;
  const all = [...new Set([shown[0]!, ...described])];
  const rows = detailed(all, MOST_LISTED).map(
    ({ run, runs, name }) => html`<tr><td>${sign(runs)}&nbsp;<b>${name}</b></td>
<td>${descriptionOf(run, report)}</td>
<td class="${harmsOf(runs).length > 0 ? 'bad' : 'why'}">${outcomeText(runs)}</td></tr>\n`,
  );
  return html`<table class="variants">${rows}</table>${variantsLeftOut(all.length - rows.length)}`;
}
