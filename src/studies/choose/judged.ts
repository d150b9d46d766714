/** Draws from a candidate's review its checks and its outcome, with and without the margin. */

import { formatPercent } from '../../kernel/format.ts';
import { MISSING_EVIDENCE } from '../../run/requirements.ts';
import { describeUnmeasured } from '../review/figures.ts';
import { allowedUtilization, excessesOver } from '../review/margin.ts';
import type { Review } from '../review/result.ts';
import { overloadOf, verdictOf } from '../review/verdict.ts';
import { type Judgement, missedOf, undecided, undecidedOf } from '../verdicts/judge.ts';
import { worstShortfall } from '../verdicts/noise.ts';
import { type Outcome, UNPRICED } from './candidate.ts';
import { hasOwnPace, SUSTAINED } from './implied.ts';
import { type Evidence, meaningOf } from './next.ts';
import type { Plan } from './plan.ts';

export interface Judged {
  /** The stated and the implied checks. A screening has only those that it can decide. */
  readonly checks: readonly Judgement[];
  /** Describes the busiest resource above the margin; null if there is none. */
  readonly excess: string | null;
  /** The margin as a check on the busiest CPU, on the busiest disk and on any other excess. */
  readonly marginChecks: readonly Judgement[];
}

export function judgeReview({ current, margin, whole }: Plan, found: Review): Judged {
  const open = current.openEntry?.servers;
  // No choice changes the load on the other servers.
  const resources = found.resources.filter(({ subject }) => open?.includes(subject) ?? true);
  const review = { ...found, resources, saturations: open ? [] : found.saturations };
  // A closed loop fills any server that is too small to have the margin.
  const applied = margin.isStated || !hasOwnPace(whole.scenario) ? margin : null;
  const overload = overloadOf(review, applied);
  const unmeasured = describeUnmeasured(review.groups);
  const all: Judgement[] = [
    ...verdictOf(review, applied).checks.map(withoutDrill),
    ...review.implied,
    overload === null && unmeasured !== null
      ? undecided(SUSTAINED, 'time', unmeasured)
      : {
          text: SUSTAINED,
          left: Number(overload !== null),
          right: 0,
          holds: overload === null,
          reason: overload ?? 'no backlog or lag grows',
        },
  ];
  // A check that misses at any peak is shown with that miss.
  const checks = [...new Map([...all, ...missedOf(all)].map((each) => [each.text, each])).values()];
  const isShown = ({ lacks }: Judgement) =>
    review.depth === 'confirm' || lacks === undefined || lacks === 'rates';

  const marginChecks = [...Map.groupBy(resources, ({ kind }) => kind)].flatMap(([kind, own]) => {
    const [left, right] = [own[0]!.utilization, allowedUtilization(margin, kind)];
    const holds = excessesOver(margin, { resources: own }).length === 0;
    const text = `${kind === 'cpu' ? 'CPU' : kind} utilization <= ${formatPercent(right)}`;
    const reason = `observed ${formatPercent(left, 1)}`;
    return !holds || kind === 'cpu' || kind === 'disk' ? { text, left, right, holds, reason } : [];
  });
  return {
    checks: checks.filter((each) => isShown(each) || each.outOfScope),
    excess: verdictOf(review, margin).excess,
    marginChecks,
  };
}

/** A search runs no whole drill, so it answers without the requirements that need one. */
function withoutDrill(check: Judgement): Judgement {
  const { lacks } = check;
  if (lacks !== 'drill' && lacks !== 'survival') return check;
  return { ...check, reason: MISSING_EVIDENCE[lacks], outOfScope: true };
}

type JudgedReview = Judged & { readonly review: Review };

/**
 * Reduces a judged review to the evidence by which the search chooses. A stated margin is among the
 * checks, and counts even without `needsMargin`.
 */
export function evidenceIn(
  { margin }: Plan,
  { review, checks, marginChecks }: JudgedReview,
  needsMargin = false,
): Evidence {
  const missed = missedOf(checks);
  return {
    depth: review.depth,
    isOverloaded: missed.some((each) => each.text === SUSTAINED || review.implied.includes(each)),
    missed,
    excess: needsMargin || margin.isStated ? worstShortfall(marginChecks) : 0,
    isOpen: undecidedOf(checks).length > 0,
  };
}

/** Returns null for a screening that may yet pass. Checks that are waived may stay undecided. */
export function outcomeIn(
  plan: Plan,
  reviewed: JudgedReview,
  nearMiss: number,
  isWaived: (check: Judgement) => boolean = () => false,
): Outcome | null {
  const { review, checks } = reviewed;
  const [open] = undecidedOf(checks).filter((each) => !isWaived(each));
  const meaning = meaningOf({ ...evidenceIn(plan, reviewed), isOpen: !!open }, nearMiss);
  if (meaning === 'missed') return { status: 'failed', reason: 'misses', unmet: missedOf(checks) };
  if (review.depth === 'screen') return null;
  if (open) return { status: 'undecided', reason: `${open.text} is undecided`, unmet: [open] };
  return review.monthly === null ? UNPRICED : { status: 'passed', reason: null };
}

/** Whether an expected availability suffices, although its range reaches below the requirement. */
export function isLikely({ lacks, left, right }: Judgement): boolean {
  return lacks === 'rates' && left !== null && right !== null && left >= right;
}
