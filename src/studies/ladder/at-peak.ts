import type { Run } from '../../scenario/variants.ts';
import { baselineOf, windowsOf } from '../baseline/baseline.ts';
import { deriveOrThrow } from '../experiments/executor.ts';
import { wholeLoadOf } from '../review/jobs.ts';
import type { Simulator } from '../simulator.ts';
import { type Ladder, type WindowsOf, walkLadder } from './ladder.ts';

export interface LadderOptions {
  /** Defaults to the scenario's seed. */
  readonly seed?: number | undefined;
  /** The checks to meet; default the scenario's `slo`. */
  readonly requirements?: readonly string[] | undefined;
}

/** Returns the ladder for the checks that a short run without faults can judge. */
export async function ladderAtPeak(
  run: Run,
  simulator: Simulator,
  { seed = run.scenario.seed, requirements }: LadderOptions = {},
): Promise<Ladder> {
  const stated = await deriveOrThrow(simulator, run, requirements ? { slo: requirements } : {});
  const baseline = await baselineOf(stated, simulator, { seed });
  const windows: WindowsOf = async (each) =>
    each === baseline.run ? baseline.peaks : windowsOf(baseline, each, simulator);
  return walkLadder(baseline.run, simulator, seed, windows, wholeLoadOf(baseline));
}
