/**
 * Applies a scenario's gaps to a hunt or a property. The search for violations goes on without
 * them, and only its passes become undecided.
 */
import { dependsOnRun } from '../measure/uncertainty/gaps.ts';
import { whyInvariantOpen, whyOpen } from '../run/judge/gaps.ts';
import { requirementOf } from '../run/requirements.ts';
import type { UndecidedRequirement } from '../run/undecided.ts';
import { lastingGaps } from '../scenario/lint/gaps.ts';
import type { Subject } from './subject.ts';

/** Returns the invariants and checks that no number of schedules can pass. */
export function openByGaps({ scenario, promised, checks }: Subject): UndecidedRequirement[] {
  const gaps = lastingGaps(scenario);
  const fixed = gaps.filter((gap) => !dependsOnRun(gap));
  return [
    ...promised.map(({ name }) => ({ text: name, reason: whyInvariantOpen(name, gaps) })),
    ...checks.map((check) => ({ text: check.text, reason: whyOpen(requirementOf(check), fixed) })),
  ].flatMap(({ text, reason }) => (reason === null ? [] : { text, reason }));
}
