/** Runs a window at each peak of a scenario. */

import type { StopRule } from '../../run/experiment/options.ts';
import type { Run } from '../../scenario/variants.ts';
import { type Baseline, baselineOf, OF_THE_FILE, type Peak } from '../baseline/baseline.ts';
import { conductOne, deriveOrThrow } from '../experiments/executor.ts';
import { withSlowestChoice } from '../failover/repeats/choices.ts';
import { inLockstep } from '../lockstep.ts';
import { withoutFaults } from '../shortcuts/window.ts';
import type { Simulator } from '../simulator.ts';
import { removing } from '../values.ts';
import { NEAR_MISS } from '../verdicts/noise.ts';
import type { KnownWorkload, ReviewOptions } from './options.ts';

/** Measures a scenario of which nothing is known. Throws `CannotStudy`. */
export function measureBaseline(run: Run, simulator: Simulator, seed: number): Promise<Baseline> {
  return baselineOf(run, simulator, { seed, samplesBuffers: true, opensConnections: true });
}

/** Returns the baseline of `given`, and runs only what is not known. Throws `CannotStudy`. */
export async function screen(
  given: Run,
  simulator: Simulator,
  options: ReviewOptions,
): Promise<Baseline> {
  const { seed, known } = options;
  const slowest = await withSlowestChoice(given, simulator);
  if (known === undefined) return measureBaseline(slowest, simulator, seed);

  const bare = { ...removing(slowest, OF_THE_FILE), ...withoutFaults(slowest) };
  const run = await deriveOrThrow(simulator, slowest, bare);
  const peaks = await inLockstep(simulator, known.peaks, async (peak, own): Promise<Peak> => {
    if (!known.place && 'result' in peak) return peak;
    const frozen = await placed(peak.frozen, known, own);
    const short = await placed(peak.run, known, own);
    const window = await conductOne(own, { run: short, seed, stop: stopRuleOf(options) });
    return { phase: peak.phase, length: peak.length, frozen, ...window };
  });
  return { run, seed, peaks, transactions: known.transactions, data: known.data };
}

/** Gives a run of a known workload the reviewed topology. */
export async function placed(
  template: Run,
  known: KnownWorkload,
  simulator: Simulator,
): Promise<Run> {
  return withSlowestChoice((await known.place?.(template)) ?? template, simulator);
}

export function stopRuleOf({ stopsEarly }: ReviewOptions): StopRule | undefined {
  return stopsEarly ? { missesBy: NEAR_MISS } : undefined;
}
