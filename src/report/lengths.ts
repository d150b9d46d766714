/** Describes run durations. Each variant can override the duration and the warm-up. */

import { formatSeconds } from '../kernel/format.ts';
import type { RunResult } from '../measure/result.ts';
import type { Report } from './report.ts';

/** Returns the longest simulated duration in seconds, for a shared time axis. */
export function longestOf(runs: readonly RunResult[]): number {
  return runs.reduce((most, { cost }) => Math.max(most, cost.simulatedSeconds), 0);
}

/** `3 min`, or `1 s to 3 s`. */
export function lengthsOf(runs: readonly RunResult[]): string {
  const most = longestOf(runs);
  const least = runs.reduce((sofar, { cost }) => Math.min(sofar, cost.simulatedSeconds), most);
  return [...new Set([formatSeconds(least), formatSeconds(most)])].join(' to ');
}

/** Describes the excluded warm-up; empty if there is none. */
export function warmupOf({ scenario, runs, warmupsDiffer }: Report): string[] {
  const detected = new Set(runs.flatMap(({ precision }) => precision?.warmupSeconds ?? []));
  if (detected.size > 1) return ['warm-up excluded'];
  for (const seconds of detected)
    return seconds > 0 ? [`${formatSeconds(seconds)} warm-up excluded`] : [];
  if (warmupsDiffer || runs.some(({ set }) => 'warmup' in set)) return ['warm-up excluded'];
  const { warmupSeconds } = scenario;
  return warmupSeconds > 0 ? [`${formatSeconds(warmupSeconds)} warm-up excluded`] : [];
}
