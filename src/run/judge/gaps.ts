/** Finds the gaps that could break a requirement which passes as it was simulated. */

import { FIXED_CATEGORIES } from '../../measure/charges.ts';
import { findInvariant } from '../../measure/invariants/catalog.ts';
import { read } from '../../measure/reading.ts';
import type { InvariantResult } from '../../measure/result.ts';
import {
  type Gap,
  gapsHiding,
  OF_USAGE,
  subjectsOf,
  undecidedByGaps,
} from '../../measure/uncertainty/gaps.ts';
import type { Requirement } from '../requirements.ts';
import { BoundCheck, type Term } from './bound-check.ts';

/** Returns the gaps at whose worst value a check is false. */
export function gapsBreaking(bound: BoundCheck): Gap[] {
  return bound.terms.flatMap((term) =>
    (term.run.gaps ?? []).filter(
      (gap) =>
        gap.concerns.includes(term.metric.concern) &&
        extremesOf(term, gap).some((value) => bound.failsAt(value, term)),
    ),
  );
}

/** Returns the furthest values that a term could really have. A rate above 0 stays above 0. */
function extremesOf({ metric, value, run }: Term, { subject, direction, factor }: Gap): number[] {
  const spared = subject === OF_USAGE ? FIXED_CATEGORIES.map((each) => `cost.${each}`) : [];
  if (spared.includes(metric.name)) return [];
  const parts = metric.name === 'cost.monthly' ? spared : [];
  const fixed = parts.reduce((sum, name) => sum + read(run.metrics).total(name), 0);
  const isBounded = factor !== undefined && value !== null;
  const ceiling = metric.concern === 'availability' ? 1 : Infinity;
  const most = Math.min(ceiling, isBounded ? fixed + (value - fixed) * factor : Infinity);
  const least = isBounded ? value / factor : Math.min(value ?? 1, Number.MIN_VALUE);
  if (direction === 'unknown' || metric.better === null) return [least, most];
  return (direction === 'optimistic') === (metric.better === 'lower') ? [most] : [least];
}

/**
 * Says why a requirement that a study, a hunt or a test has passed is undecided; null if no gap
 * could break it. `left` is the value of a check's left side, if there is one such value.
 */
export function whyOpen(
  requirement: Requirement,
  gaps: readonly Gap[],
  left: number | null = null,
): string | null {
  if (!('check' in requirement)) {
    const isOfLoss = 'objective' in requirement && requirement.objective === 'rpo';
    return undecidedByGaps(gapsHiding(isOfLoss ? 'loss' : 'downtime', gaps));
  }
  const { check } = requirement;
  const metrics = check.left.kind === 'metric' && left !== null ? { [check.left.name]: left } : {};
  return undecidedByGaps(gapsBreaking(new BoundCheck(check, 'plain', { run: { metrics, gaps } })));
}

function gapsBreakingInvariant(name: string, gaps: readonly Gap[]): Gap[] {
  const concern = findInvariant(name)?.concern;
  return concern ? gapsHiding(concern, gaps) : [];
}

/** Says why an invariant that has held is undecided; null if no gap could break it. */
export function whyInvariantOpen(name: string, gaps: readonly Gap[]): string | null {
  return undecidedByGaps(gapsBreakingInvariant(name, gaps));
}

/** Leaves the invariants undecided that have held, but that a gap could break. */
export function invariantsWithGaps(
  results: readonly InvariantResult[],
  gaps: readonly Gap[],
): InvariantResult[] {
  return results.map((result) => {
    const { name, verdict } = result;
    const open = verdict === 'held' ? gapsBreakingInvariant(name, gaps) : [];
    const reason = undecidedByGaps(open);
    if (reason === null) return result;
    return { name, verdict: 'not observed', reason, undecided: true, gaps: subjectsOf(open) };
  });
}
