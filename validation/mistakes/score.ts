/** Runs the default hunt on a configuration, without shrinking what it finds. */
import type { scenarioUnderTest } from '../../src/testing/promises.ts';
import { conduct, type Found } from '../../src/testing/trial.ts';
import { BASE, type Configuration } from './catalog.ts';

/** The default of `pgherd hunt --runs`. */
export const DEFAULT_SCHEDULES = 1000;

export interface Score {
  /** The schedules that were tried, including the one with the violation. */
  readonly schedules: number;
  /** Null if every schedule passed. */
  readonly found: Found | null;
  /** The invariant or the check that was violated, or null. */
  readonly violated: string | null;
}

/** Tries at most `limit` schedules. `load` comes from either the source or the built package. */
export function score(
  load: typeof scenarioUnderTest,
  { options }: Configuration,
  limit: number,
): Score {
  const hunt = load(BASE, options);
  let schedules = 0;
  const found = conduct(hunt.explore(0, limit), (trial) => {
    schedules++;
    return hunt.subject.attempt(trial);
  });
  const violated = found && (found.violation.check?.text ?? found.violation.invariant);
  return { schedules, found, violated };
}
