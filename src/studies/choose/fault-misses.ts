/** Finds the checks, such as a latency limit, that hold in normal running but not with faults. */
import { type Judgement, missedOf } from '../verdicts/judge.ts';
import type { Candidate } from './candidate.ts';
import { screeningResults, wholeResults } from './checks.ts';
import type { Plan } from './plan.ts';

/** Returns a candidate's results with the scenario's faults for the checks that only they fail. */
export function missedOnlyWithFaults(plan: Plan, { screened, failure }: Candidate): Judgement[] {
  if (!plan.hasFaults || !screened || !failure) return [];
  const held = screeningResults(plan, screened).filter(({ holds }) => holds);
  return missedOf(wholeResults(plan, failure, screened)).filter(({ text }) =>
    held.some((each) => each.text === text),
  );
}

/** Returns the checks that some candidates pass without the faults, and none passes with them. */
export function blockedByFaults(plan: Plan, candidates: readonly Candidate[]): string[] {
  const missed = candidates.flatMap((each) => missedOnlyWithFaults(plan, each));
  const isEverMet = (check: string) =>
    candidates.some(
      ({ screened, failure }) =>
        screened &&
        failure &&
        wholeResults(plan, failure, screened).some(({ text, holds }) => holds && text === check),
    );
  return [...new Set(missed.map(({ text }) => text))].filter((text) => !isEverMet(text));
}
