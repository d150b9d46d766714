/** For how long runs were simulated: a variant may have a duration and a warm-up of its own. */
import type { RunResult } from '../measure/result.ts';
import type { Report } from './report.ts';
import { formatSeconds } from './units.ts';

/** Simulated seconds of the longest of them, to which a common axis of time goes. */
export function longestOf(runs: readonly RunResult[]): number {
  return runs.reduce((most, { cost }) => Math.max(most, cost.simulatedSeconds), 0);
}

/** `3 min`, or `1 s to 3 s`. */
export function lengthsOf(runs: readonly RunResult[]): string {
  const most = longestOf(runs);
  const least = runs.reduce((sofar, { cost }) => Math.min(sofar, cost.simulatedSeconds), most);
  return [...new Set([formatSeconds(least), formatSeconds(most)])].join(' to ');
}

/** What is left out of the figures, in words; nothing if nothing is. */
export function warmupOf({ scenario, runs, warmupsDiffer }: Report): string[] {
  if (warmupsDiffer || runs.some(({ set }) => 'warmup' in set))
    return ['figures without each one’s warm-up'];
  const { warmupSeconds } = scenario;
  return warmupSeconds > 0 ? [`figures without the first ${formatSeconds(warmupSeconds)}`] : [];
}
