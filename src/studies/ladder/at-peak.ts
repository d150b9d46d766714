/** Walks the ladder of a scenario without its faults, with the review as the judge. */

import type { Run } from '../../scenario/variants.ts';
import { type Baseline, baselineOf, windowsOf } from '../baseline/baseline.ts';
import { deriveOrThrow } from '../experiments/executor.ts';
import { withSlowestChoice } from '../failover/repeats/choices.ts';
import { review } from '../review/review.ts';
import type { Simulator } from '../simulator.ts';
import { missedOf } from '../verdicts/judge.ts';
import { NEAR_MISS, worstShortfall } from '../verdicts/noise.ts';
import { type Judge, type Ladder, walkLadder } from './ladder.ts';
import { outcomeOf } from './outcome.ts';

export interface LadderOptions {
  /** Defaults to the scenario's seed. */
  readonly seed?: number | undefined;
  /** The checks to meet; default the scenario's `slo`. */
  readonly requirements?: readonly string[] | undefined;
  /** The text of the one among them that the caller has assumed. */
  readonly defaultLimit?: string | undefined;
}

/** Returns the ladder for the checks that runs without faults can judge. */
export async function ladderAtPeak(
  run: Run,
  simulator: Simulator,
  { seed = run.scenario.seed, requirements, defaultLimit }: LadderOptions = {},
): Promise<Ladder> {
  const stated = await deriveOrThrow(simulator, run, requirements ? { slo: requirements } : {});
  const baseline = await baselineOf(stated, simulator, { seed });
  return walkLadder(baseline.run, simulator, judgeBy(baseline, simulator, defaultLimit ?? null));
}

/** Screens each configuration in today's windows, and confirms it unless it clearly fails. */
function judgeBy(baseline: Baseline, simulator: Simulator, defaultLimit: string | null): Judge {
  return async (configuration, today) => {
    const run = await withSlowestChoice(configuration, simulator);
    const peaks = run === baseline.run ? baseline.peaks : await windowsOf(baseline, run, simulator);
    const known = { ...baseline, peaks };
    const options = { seed: baseline.seed, recovery: false, defaultLimit, known };
    const screened = await review(run, { ...options, depth: 'screen' }, simulator);
    const outcome = outcomeOf(screened, today);
    if (outcome.objection !== null || worstShortfall(missedOf(outcome.slo)) > NEAR_MISS)
      return outcome;
    const confirmed = await review(run, { ...options, depth: 'confirm' }, simulator, screened.runs);
    return outcomeOf(confirmed, today);
  };
}
