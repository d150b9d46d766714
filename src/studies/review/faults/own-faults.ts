/** Runs the `faults` that a scenario states, and judges its checks and invariants by them. */

import { type CheckRequirement, requirementsOf } from '../../../run/requirements.ts';
import type { Run } from '../../../scenario/variants.ts';
import { OF_THE_FILE } from '../../baseline/baseline.ts';
import { conductOne, deriveOrThrow } from '../../experiments/executor.ts';
import { spendCredits } from '../../shortcuts/start.ts';
import type { Sample, Simulator } from '../../simulator.ts';
import { edited, removing } from '../../values.ts';
import { acrossSeeds, isLeftOpen, type Judgement, judge, missedOf } from '../../verdicts/judge.ts';
import { isWithinNoise } from '../../verdicts/noise.ts';
import { byCheck, type Checks, missedByMost, withSeeds } from '../../verdicts/seeds.ts';
import { violationsIn } from '../implied.ts';
import type { ReviewOptions } from '../options.ts';

export interface FaultRuns {
  /** The whole scenario with its faults, for each seed that was needed. */
  readonly samples: readonly Sample[];
  /** The verdict of most seeds on each stated check of `slo`. */
  readonly checks: Checks;
  /** The invariants that any seed has broken. */
  readonly violations: Checks;
  /** The results by seed of each check that the seed may decide. */
  readonly close: readonly Checks[];
}

/** Returns null if the scenario has no faults. Throws `CannotStudy`. */
export async function runOwnFaults(
  given: Run,
  simulator: Simulator,
  options: ReviewOptions,
): Promise<FaultRuns | null> {
  if (given.scenario.faults.length === 0) return null;
  const changes = { ...removing(given, OF_THE_FILE), ...edited(given, spendCredits) };
  const run = await deriveOrThrow(simulator, given, changes);
  const stated = requirementsOf(run.scenario).filter(
    (each): each is CheckRequirement => 'check' in each && each.text !== options.defaultLimit,
  );
  const found = await judgeFaults(stated, options, (seed) => conductOne(simulator, { run, seed }));
  const violations = new Map(found.samples.flatMap(violationsIn).map((each) => [each.text, each]));
  return { ...found, violations: [...violations.values()] };
}

/** Judges requirements in a run with faults. A confirmation repeats it with other seeds. */
export async function judgeFaults(
  stated: readonly CheckRequirement[],
  { seed, depth }: ReviewOptions,
  runWith: (seed: number) => Promise<Sample>,
): Promise<FaultRuns> {
  const samples: Sample[] = [];
  const judgeWith = async (own: number): Promise<Checks> => {
    const whole = await runWith(own);
    samples.push(whole);
    return stated.map((each) => judge(each, { whole, faulted: whole }));
  };
  const slo = stated.map(({ check }) => check);
  const first = await judgeWith(seed);
  const hasStake = slo.length > 0 || samples.some(({ result }) => result.invariants.length > 0);
  const series =
    depth === 'confirm' && hasStake
      ? await withSeeds({ slo, seed }, seed, first, judgeWith, true)
      : { seeds: [seed], checks: [first] };
  const results = byCheck(series);
  const missed = missedByMost(series);
  return {
    samples,
    checks: results
      .map(acrossSeeds)
      .map((each) => missed.find(({ text }) => text === each.text) ?? each),
    violations: [],
    close: results.filter((each) => !each[0]?.undecided && isWithinNoise(each)),
  };
}

/**
 * Combines a check's verdict without faults with that under them; it must hold in both. `isEnough`
 * lets the runs with faults pass a check that the others could not decide.
 */
export function withOwnFaults(
  calm: Judgement,
  faults: FaultRuns | null,
  isEnough: boolean,
): Judgement {
  const faulted = faults?.checks.find(({ text }) => text === calm.text);
  if (faulted === undefined) return calm;
  const both = [calm, faulted];
  const passed = isEnough && faulted.holds && !calm.holds ? faulted : calm;
  return missedOf(both)[0] ?? both.find(isLeftOpen) ?? passed;
}
