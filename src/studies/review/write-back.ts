/** Tests an offer against the stalls of write-back, which its windows are too short to have. */

import { toSeconds } from '../../kernel/time.ts';
import { resolveMetric } from '../../measure/resolve.ts';
import type { Peak } from '../baseline/baseline.ts';
import { steadyRun } from '../baseline/confirmation.ts';
import { prepareOrThrow } from '../experiments/executor.ts';
import type { Arrangement, Experiment } from '../experiments/experiment.ts';
import { longerWarmup } from '../shortcuts/window.ts';
import type { Sample, Simulator } from '../simulator.ts';
import type { Planned } from './added-runs.ts';
import type { AtLimit } from './options.ts';

/** Plans a cycle for each window that `isWanted`. Throws `CannotStudy`. */
export async function cyclesAfter(
  windows: readonly Sample[],
  simulator: Simulator,
  isWanted: (window: Sample) => boolean,
  stop?: Experiment['stop'],
): Promise<Planned[]> {
  const planned: Planned[] = [];
  for (const [position, window] of windows.entries())
    if (isWanted(window))
      planned.push({ ...(await steadyRepeatOf(window, simulator)), position, stop });
  return planned;
}

/** Plans the cycles that a caller asks for. Its windows may have a higher load than their peaks. */
export function cyclesAt(peaks: readonly Peak[], { cycles }: AtLimit): Planned[] {
  return peaks.flatMap((peak, position) => {
    const cycle = cycles[position];
    if (!cycle) return [];
    const { stop, isMixEven, pilotSeed } = cycle;
    return { ...steadyRun(peak.frozen, peak, cycle), position, stop, isMixEven, pilotSeed };
  });
}

/** Arranges the run of a window from a steady start. Throws `CannotStudy`. */
export async function steadyRepeatOf(window: Sample, simulator: Simulator): Promise<Arrangement> {
  const run = await prepareOrThrow(simulator, steadyRun(window.run, window));
  return { run, changes: longerWarmup(run, toSeconds(window.run.scenario.warmup)) };
}

export function lacksWriteBack(window: Sample): boolean {
  return limitsLeftOpen(window).length > 0;
}

/** Returns the text of each limit that a window ended too early to decide. */
export function limitsLeftOpen({ result: { slo = [] } }: Sample): string[] {
  return slo.flatMap(({ basis, text }) => (basis === 'before-write-back' ? text : []));
}

/** Whether write-back is expected to raise a 99th percentile of a window, limited or not. */
export function understatesTail({ result: { lastingLatencies = {}, metrics } }: Sample): boolean {
  return Object.entries(lastingLatencies).some(([name, { seconds }]) => {
    const measured = metrics[name] ?? null;
    return resolveMetric(name)?.statistic === 'p99' && (measured === null || seconds > measured);
  });
}

/** Returns the runs from a steady start that a review has made. */
export function cyclesIn(
  runs: Readonly<Record<'windows' | 'loaded' | 'forLimits', readonly Sample[]>>,
): Sample[] {
  return [...runs.loaded.filter((each) => !runs.windows.includes(each)), ...runs.forLimits];
}
