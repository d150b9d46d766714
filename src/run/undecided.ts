/** The requirements that a plain run leaves undecided. */
import type { Scenario } from '../scenario/model.ts';
import { MISSING_EVIDENCE, requirementsOf } from './requirements.ts';

/** A requirement that a command neither passed nor failed. */
export interface UndecidedRequirement {
  readonly text: string;
  readonly reason: string;
}

/** Returns the requirements of the `drill` section. A run judges only the checks of `slo`. */
export function undecidedByRun(scenario: Scenario): UndecidedRequirement[] {
  return requirementsOf(scenario).flatMap((each) =>
    'check' in each ? [] : { text: each.text, reason: MISSING_EVIDENCE[each.needs] },
  );
}

/**
 * Returns the requirements with each reason stated once. One that `isOpen` and repeats an earlier
 * reason refers to the requirement that has it.
 */
export function withReasonsOnce<Each extends { text: string; reason?: string | null | undefined }>(
  all: readonly Each[],
  isOpen: (each: Each) => boolean,
): Each[] {
  return all.map((each) => {
    const first = all.find((other) => isOpen(other) && other.reason === each.reason);
    if (!isOpen(each) || !each.reason || first!.text === each.text) return each;
    return { ...each, reason: `the reason is the same as for ${first!.text}` };
  });
}
