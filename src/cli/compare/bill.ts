/** The itemized bills that `--bill` adds to a comparison in the terminal. */

import { quotedName } from '../../measure/names.ts';
import { billLines, sourceLines } from '../../report/bill.ts';
import { withEscapedControls } from '../../report/control-characters.ts';
import { findReviewed } from '../../report/designs/review.ts';
import type { Comparison } from '../../report/designs/written/beside.ts';
import type { Style } from '../../report/terminal/style.ts';
import type { WrittenComparison } from '../../studies/review/result.ts';

/** Renders the bill of each reviewed topology, and of the recommended or the nearest design. */
export function renderBills(comparison: Comparison | WrittenComparison, style: Style): string {
  const all =
    'isAsWritten' in comparison
      ? comparison.designs
      : [comparison.asWritten, findReviewed(comparison)];
  const billed = withEscapedControls(all).flatMap((each) => {
    if (!each?.figures) return [];
    const owner = quotedName(each.name) + (each.status === 'estimated' ? ', estimated' : '');
    return { owner, bill: each.figures.bill, monthly: each.figures.monthly };
  });
  if (billed.length === 0) return '';

  const bills = billed.map(({ owner, bill, monthly }) => billLines(owner, bill, monthly, style));
  return [...bills, sourceLines(billed, style)].map((lines) => `\n${lines.join('\n')}\n`).join('');
}
