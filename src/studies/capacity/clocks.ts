/** Measures today's load as a review does: with every job, and the slowest synchronous standby. */

import { type Nanoseconds, toSeconds } from '../../kernel/time.ts';
import type { Scenario } from '../../scenario/model.ts';
import { loadVaries } from '../../scenario/offered-load.ts';
import type { Run } from '../../scenario/variants.ts';
import type { ClientGroup } from '../../scenario/workload-model.ts';
import { DAY } from '../../workload/load-curve.ts';
import {
  type Baseline,
  type BaselineOptions,
  baselineOf,
  OF_THE_FILE,
  type Peak,
} from '../baseline/baseline.ts';
import type { Phase } from '../baseline/load-profile.ts';
import { deriveOrThrow } from '../experiments/executor.ts';
import { withSlowestChoice } from '../failover/repeats/choices.ts';
import { withEveryJob } from '../review/every-job.ts';
import type { Simulator } from '../simulator.ts';
import { removing } from '../values.ts';
import type { Judgement } from '../verdicts/judge.ts';

/** The whole scenario at its own time, or at that of a job which starts outside its duration. */
export interface Clock {
  readonly run: Run;
  /** The time in the user's scenario at which `run` begins; absent if it is that scenario. */
  readonly movedBy?: Nanoseconds;
}

export interface TimedPeak extends Peak {
  readonly clock: Clock;
  /** The second of the user's scenario that has this load; null if the load is constant. */
  readonly peakAt: number | null;
}

export interface Today {
  readonly baseline: Baseline;
  readonly own: Clock;
  readonly peaks: readonly TimedPeak[];
  /** The limits that cannot pass, because there are too many jobs to run them all. */
  readonly open: readonly Judgement[];
}

/** Throws `CannotStudy`. */
export async function measureToday(
  given: Run,
  simulator: Simulator,
  { seed, transactions }: Pick<BaselineOptions, 'seed' | 'transactions'>,
): Promise<Today> {
  const options = { seed, transactions, keepsCredits: true };
  const slowest = await withSlowestChoice(given, simulator);
  const first = await baselineOf(slowest, simulator, { ...options, keepsFaults: true });
  const { baseline, clocks, open } = await withEveryJob(first, simulator, (moved) =>
    baselineOf(moved, simulator, options),
  );
  // Faults name servers, whose roles must stay as they are written.
  const needsOwnOrder = slowest !== given && given.scenario.faults.length > 0;
  const own = {
    run: needsOwnOrder
      ? await deriveOrThrow(simulator, given, removing(given, OF_THE_FILE))
      : first.run,
  };

  const varies = clocks.length > 1 || loadVaries(first.run.scenario);
  const peaks = clocks.flatMap(({ run, peaks: positions }, i) => {
    const clock: Clock =
      i === 0 ? own : { run, movedBy: shiftOf(first.run.scenario, run.scenario) };
    const isNew = ({ phase }: Peak) => first.peaks.every((each) => distance(each.phase, phase) > 0);
    const all = positions.flatMap((position) => baseline.peaks[position] ?? []);
    return (i === 0 ? all : all.filter(isNew)).map((peak) => {
      const peakAt = varies ? toSeconds(peak.phase.at + (clock.movedBy ?? 0)) : null;
      return { ...peak, clock, peakAt };
    });
  });
  return { baseline, own, peaks, open };
}

/** Returns how much earlier the moved job starts in `moved` than in `written`. */
function shiftOf(written: Scenario, moved: Scenario): Nanoseconds {
  const startOf = ({ job, starts }: ClientGroup) => (job ? Math.min(...job.times) : starts);
  const shifts = [...written.workload.clients.values()].map((group) => {
    const other = moved.workload.clients.get(group.name) ?? group;
    const [from, to] = [group.job?.cycle, other.job?.cycle];
    return from && to ? (to.phase - from.phase + DAY) % DAY : startOf(group) - startOf(other);
  });
  return Math.max(0, ...shifts);
}

/** Returns how much the levels of two phases differ: up to 1 for each client group. */
export function distance(a: Phase, b: Phase): number {
  return [...a.levels].reduce((all, [name, own]) => {
    const other = b.levels.get(name)!;
    return all + Math.abs(own - other) / (own + other || 1);
  }, 0);
}
