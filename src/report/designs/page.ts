/** Renders a comparison of designs, or of topologies as they are written, for a reviewer. */

import type { Scenario } from '../../scenario/model.ts';
import type { WrittenComparison } from '../../studies/review/result.ts';
import { renderDocument } from '../html/document.ts';
import { TOPOLOGY_CSS } from '../topology/style.ts';
import { CHARTS_CSS } from './charts.ts';
import { designMemo } from './memo/designs.ts';
import { writtenMemo } from './memo/files.ts';
import { layOutMemo } from './memo/memo.ts';
import { PAGE_CSS } from './memo/style.ts';
import { OVERVIEW_CSS } from './overview.ts';
import { type Comparison, withFileNotes } from './written/beside.ts';

export interface PageOptions {
  readonly version: string;
  readonly command?: string;
  /** When the review was written; the page shows the day in UTC. Without it, it has no date. */
  readonly date?: Date | undefined;
}

/** `scenarios` has the resolved scenario of each topology, by name, for its diagram. */
export function renderComparisonHtml(
  comparison: Comparison | WrittenComparison,
  scenarios: ReadonlyMap<string, Scenario>,
  { version, command, date }: PageOptions,
): string {
  const memo =
    'isAsWritten' in comparison
      ? writtenMemo(comparison, scenarios)
      : designMemo(withFileNotes(comparison), scenarios);
  return renderDocument({
    title: 'Postgres design review',
    date: date?.toISOString().slice(0, 10),
    ...layOutMemo(memo),
    command,
    version,
    style: TOPOLOGY_CSS + CHARTS_CSS + OVERVIEW_CSS + PAGE_CSS,
  });
}
