/** Collects the gaps of one run: those of its scenario, and those that its warnings declare. */

import type { Metrics } from '../../measure/reading.ts';
import type { RunResult } from '../../measure/result.ts';
import { type Gap, gapOf, gapSubjectOf, unaccepted } from '../../measure/uncertainty/gaps.ts';
import type { Warning } from '../../measure/warnings.ts';
import type { Scenario } from '../../scenario/model.ts';
import { gapsLeftBy } from './gap-evidence.ts';

/** The warnings that a run ended too early. Studies and estimates allow for these themselves. */
const OF_SHORT_RUNS: readonly Warning['code'][] = [
  'before-checkpoint',
  'partial-cycle',
  'burst-credits',
  'cold-cache',
  'inexact-cost',
];

/** `warnings` are those that arose during the run. Their gaps are named by their codes. */
export function gapsOfRun(
  scenario: Scenario,
  warnings: readonly Warning[],
  metrics: Metrics,
): Gap[] {
  const all = [...scenario.gaps, ...declaredGaps(scenario, warnings)];
  return gapsLeftBy(all, { scenario, metrics });
}

/** Returns the gaps that arose in a study's or an estimate's runs, and that a longer run keeps. */
export function gapsArisenIn(results: readonly Pick<RunResult, 'gaps'>[]): Gap[] {
  return results.flatMap(({ gaps = [] }) =>
    gaps.filter(({ isOfRun, isOfTimeline }) => isOfRun && !isOfTimeline),
  );
}

/** Returns the gaps that the warnings of a run or a study declare, unless they are accepted. */
export function declaredGaps({ acceptedGaps }: Scenario, warnings: readonly Warning[]): Gap[] {
  const gaps = warnings.flatMap((warning) => {
    const { gap = 'none', code, text } = warning;
    if (gap === 'none') return [];
    const isOfTimeline = OF_SHORT_RUNS.includes(code);
    return {
      ...gapOf(gap, gapSubjectOf(warning), text),
      isOfRun: true as const,
      ...(isOfTimeline && { isOfTimeline }),
    };
  });
  return unaccepted(gaps, acceptedGaps);
}
