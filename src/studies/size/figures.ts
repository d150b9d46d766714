/** Reads the figures of `size` from a review. */

import { toSeconds } from '../../kernel/time.ts';
import { read } from '../../measure/reading.ts';
import { coverageOf } from '../baseline/confirmation.ts';
import type { Confirmation, LoadFigures } from '../choose/choice.ts';
import type { Reviewed } from '../choose/reviews.ts';
import { p99Of } from '../review/latency.ts';
import type { Runs } from '../review/review.ts';
import { measuredSeconds } from '../review/windows.ts';
import type { Sample } from '../simulator.ts';
import { isWithinNoise, otherSeeds } from '../verdicts/noise.ts';

/** Returns the bill, the throughput of the first peak, and the highest other figures of all. */
export function loadFigures({ review, runs }: Pick<Reviewed, 'review' | 'runs'>): LoadFigures {
  const highest = (wanted: 'cpu' | 'disk') =>
    review.resources.find(({ kind }) => kind === wanted)?.utilization ?? 0;
  return {
    monthly: review.monthly,
    tps: read(runs.windows[0]!.result.metrics).value('throughput.tps'),
    latencyP99: p99Of(runs.loaded),
    cpu: highest('cpu'),
    disk: highest('disk'),
  };
}

/** Returns the runs from a steady start. */
export function cyclesIn({ loaded, windows, forLimits }: Runs): Sample[] {
  return [...loaded.slice(windows.length), ...forLimits];
}

/** Returns the run of the whole scenario, with its faults if it has any; otherwise a window. */
export function longestIn({ run, runs }: Reviewed): Sample {
  const [faulted] = run.scenario.faults.length > 0 ? (runs.faults?.samples ?? []) : [];
  return faulted ?? runs.wholes[0] ?? runs.windows[0]!;
}

export function confirmationOf(reviewed: Reviewed): Confirmation {
  const { review, runs } = reviewed;
  const { seed } = runs.given;
  const count = Math.max(
    1,
    runs.faults?.samples.length ?? 0,
    ...review.close.map((each) => each.length),
  );
  const cycles = cyclesIn(runs);
  const shares = (cycles.length > 0 ? cycles : runs.windows).map((each) => {
    const { cycleSeconds } = coverageOf(each);
    if (!cycleSeconds) return 1;
    return cycles.length > 0 ? Math.min(1, measuredSeconds(each) / cycleSeconds) : 0;
  });
  return {
    seeds: [seed, ...otherSeeds(seed)].slice(0, count),
    hasWholeScenario: longestIn(reviewed) !== runs.windows[0],
    cycleShare: Math.min(...shares),
    vacuums: cycles.reduce((sum, each) => sum + coverageOf(each).vacuums, 0),
    withinNoise: review.close.filter(isWithinNoise),
  };
}

/** Returns the simulated seconds of a review's longest run, including its warm-up. */
export function longestSeconds(reviewed: Reviewed): number {
  const all = [longestIn(reviewed), ...cyclesIn(reviewed.runs)];
  return toSeconds(Math.max(...all.map(({ run }) => run.scenario.duration)));
}
