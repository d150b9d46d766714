/** Names the gaps beside each verdict, so that a report describes each of them only once. */
import { checksOf } from '../../measure/checks.ts';
import type { RunResult } from '../../measure/result.ts';
import type { Gap } from '../../measure/uncertainty/gaps.ts';
import { listed } from '../../scenario/problem.ts';

const MOST_NAMED = 3;

/** Says why a requirement is undecided, given the subjects of its gaps. */
export function couldFailFor(subjects: readonly string[]): string {
  return `it depends on what was not simulated: ${listed(subjects, MOST_NAMED)}`;
}

/** Returns the gaps that leave a check or an invariant undecided, one for each subject. */
export function decidingGaps(runs: readonly RunResult[]): Gap[] {
  const bySubject = new Map<string, Gap>();
  for (const run of runs) {
    const named = [...checksOf(run), ...run.invariants].flatMap(({ gaps = [] }) => gaps);
    for (const gap of run.gaps ?? [])
      if (named.includes(gap.subject) && !bySubject.has(gap.subject))
        bySubject.set(gap.subject, gap);
  }
  return [...bySubject.values()];
}
