/** Collects the gaps of one run: those of its scenario, and those that its warnings declare. */
import type { Metrics } from '../../measure/reading.ts';
import type { RunResult } from '../../measure/result.ts';
import { type Gap, gapOf, unaccepted } from '../../measure/uncertainty/gaps.ts';
import { busiestResource } from '../../measure/utilization/busiest.ts';
import type { Warning } from '../../measure/warnings.ts';
import type { Scenario } from '../../scenario/model.ts';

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
  const hasFaults = scenario.faults.length > 0;
  return [
    ...scenario.gaps
      .filter(({ closedBy }) => !closedBy?.some((name) => metrics[name]))
      .map((gap) => withQueueing(gap, metrics)),
    ...declaredGaps(scenario, warnings),
  ].filter(({ needsFault }) => hasFaults || !needsFault);
}

/**
 * Raises a gap's factor by the queueing that its work would add at the busiest resource, as in an
 * M/M/1 queue. If that resource could be full, no factor bounds the error.
 */
function withQueueing({ factor, ...gap }: Gap, metrics: Metrics): Gap {
  if (factor === undefined) return gap;
  const busy = busiestResource(metrics)?.utilization ?? 0;
  return busy * factor < 1 ? { ...gap, factor: (factor * (1 - busy)) / (1 - busy * factor) } : gap;
}

/** Returns the gaps that arose in a study's or an estimate's runs, and that a longer run keeps. */
export function gapsArisenIn(results: readonly Pick<RunResult, 'gaps'>[]): Gap[] {
  return results.flatMap(({ gaps = [] }) =>
    gaps.filter(({ isOfRun, isOfTimeline }) => isOfRun && !isOfTimeline),
  );
}

/** Returns the gaps that the warnings of a run or a study declare, unless they are accepted. */
export function declaredGaps({ acceptedGaps }: Scenario, warnings: readonly Warning[]): Gap[] {
  const gaps = warnings.flatMap(({ gap = 'none', code, text, ...data }) => {
    const subject = 'subject' in data && data.subject ? data.subject : code;
    if (gap === 'none') return [];
    const isOfTimeline = OF_SHORT_RUNS.includes(code);
    return {
      ...gapOf(gap, subject, text),
      isOfRun: true as const,
      ...(isOfTimeline && { isOfTimeline }),
    };
  });
  return unaccepted(gaps, acceptedGaps);
}
