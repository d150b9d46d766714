/** Runs the `faults` that a scenario states, and judges its checks and invariants by them. */

import { type CheckRequirement, requirementsOf } from '../../run/requirements.ts';
import type { Run } from '../../scenario/variants.ts';
import { OF_THE_FILE } from '../baseline/baseline.ts';
import { conductOne, deriveOrThrow } from '../experiments/executor.ts';
import { spendCredits } from '../shortcuts/start.ts';
import type { Sample, Simulator } from '../simulator.ts';
import { edited, removing } from '../values.ts';
import { acrossSeeds, isLeftOpen, type Judgement, judge, missedOf } from '../verdicts/judge.ts';
import { isWithinNoise } from '../verdicts/noise.ts';
import { byCheck, type Checks, missedByMost, withSeeds } from '../verdicts/seeds.ts';
import type { ReviewOptions } from './options.ts';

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
  { seed, defaultLimit }: ReviewOptions,
): Promise<FaultRuns | null> {
  if (given.scenario.faults.length === 0) return null;
  const changes = { ...removing(given, OF_THE_FILE), ...edited(given, spendCredits) };
  const run = await deriveOrThrow(simulator, given, changes);
  const stated = requirementsOf(run.scenario).filter(
    (each): each is CheckRequirement => 'check' in each && each.text !== defaultLimit,
  );
  const samples: Sample[] = [];
  const runWith = async (own: number): Promise<Checks> => {
    const whole = await conductOne(simulator, { run, seed: own });
    samples.push(whole);
    return stated.map((each) => judge(each, { whole, faulted: whole }));
  };
  const slo = stated.map(({ check }) => check);
  const series = await withSeeds({ slo, seed }, seed, await runWith(seed), runWith, true);
  const results = byCheck(series);
  const missed = missedByMost(series);
  const violations = new Map(samples.flatMap(violationsIn).map((each) => [each.text, each]));
  return {
    samples,
    checks: results
      .map(acrossSeeds)
      .map((each) => missed.find(({ text }) => text === each.text) ?? each),
    violations: [...violations.values()],
    close: results.filter((each) => !each[0]?.undecided && isWithinNoise(each)),
  };
}

function violationsIn({ result }: Sample): Judgement[] {
  return result.invariants.flatMap(({ name, verdict, why = 'violated' }) =>
    verdict === 'broken' ? { text: name, left: null, right: null, holds: false, reason: why } : [],
  );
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
