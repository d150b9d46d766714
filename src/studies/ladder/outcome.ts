/** Summarizes the review of one configuration on the ladder, and compares two of them. */

import { type Reading, read } from '../../measure/reading.ts';
import type { ComparisonResult } from '../../measure/result.ts';
import { hasClosedLoop } from '../baseline/rates.ts';
import { marginFor, USUAL_CPU_TARGET } from '../review/margin.ts';
import type { Review } from '../review/result.ts';
import type { Runs } from '../review/review.ts';
import { sizeSectionOf } from '../review/size-section.ts';
import { describeChecks, overloadOf, verdictOf } from '../review/verdict.ts';
import { isLeftOpen, isSetAside, missedOf } from '../verdicts/judge.ts';
import { errorShareOf } from '../verdicts/overload.ts';
import { bottleneck, type Resource } from '../verdicts/utilization.ts';

export interface StepOutcome {
  /** Whether every `slo` check holds and there is no `objection`. */
  readonly suffices: boolean;
  readonly slo: readonly ComparisonResult[];
  /** Why the configuration is unacceptable whatever the checks say; null if it is not. */
  readonly objection: string | null;
  readonly bottleneck: Resource | null;
  /** Transactions per second. */
  readonly throughput: number;
  /** Errors as a share of all attempts. */
  readonly errorShare: number;
  /** US dollars; null if a price is unknown. */
  readonly monthlyCost: number | null;
  readonly servers: number;
  /** The share of reads from Postgres that missed an acknowledged write; null if not measured. */
  readonly staleShare: number | null;
  /** Null without a cache or cacheable reads. */
  readonly cacheHitRatio: number | null;
}

/** The rise in the share of errors that a step may cause. */
const ERROR_TOLERANCE = 0.001;
/** The factor by which a check without a finite ratio counts as missed. */
const UNMEASURED_MISS = 1e6;

/** `today` is null for the unchanged scenario. Checks that the review left open are left out. */
export function outcomeOf(
  { review, runs }: { review: Review; runs: Runs },
  today: StepOutcome | null,
): StepOutcome {
  const { windows } = runs;
  const highest = (value: (all: Reading) => number | null) => {
    const values = windows.flatMap(({ result }) => value(read(result.metrics)) ?? []);
    return values.length > 0 ? Math.max(...values) : null;
  };
  const slo = verdictOf(review, null).checks.filter(({ undecided }) => !undecided);
  const errorShare = Math.max(...windows.map(({ result }) => errorShareOf(result)));
  // A workload may include some errors, so they are compared with today's.
  const hasNewErrors = today !== null && errorShare > today.errorShare + ERROR_TOLERANCE;
  const objection =
    (hasNewErrors ? 'more transactions fail than today' : null) ??
    (highest((all) => all.total('<section>.<pool>.broken.<state>')) ? BROKEN_SESSIONS : null) ??
    objectionIn(review, runs, today);
  const [busiest = null] = windows
    .flatMap(({ run, result }) => bottleneck(run, result) ?? [])
    .sort((a, b) => b.utilization - a.utilization);
  return {
    suffices: review.depth === 'confirm' && objection === null && missedOf(slo).length === 0,
    slo,
    objection,
    bottleneck: busiest,
    throughput: highest((all) => all.amount('throughput.tps')) ?? 0,
    errorShare,
    monthlyCost: review.monthly,
    servers: review.machines.length,
    staleShare: highest((all) => all.value('reads.stale_fraction')),
    cacheHitRatio: highest((all) => all.value('cache.hit_ratio')),
  };
}

/** Describes an overload, a failure that only jobs cause, or a check that must not stay open. */
function objectionIn(review: Review, runs: Runs, today: StepOutcome | null): string | null {
  const { scenario, values } = runs.given.run;
  // Clients without a rate may saturate any hardware, so only their checks can judge it.
  const margin = hasClosedLoop(scenario)
    ? null
    : marginFor(sizeSectionOf(values), USUAL_CPU_TARGET);
  const failsToday = new Set(missedOf(today?.slo ?? []).map(({ text }) => text));
  const open = review.checks.filter(
    (each) =>
      each.undecided && !isSetAside(each) && (isLeftOpen(each) || failsToday.has(each.text)),
  );
  const isOpen = review.depth === 'confirm' && open.length > 0;
  const undecided = isOpen ? `undecided: ${describeChecks(open)}` : null;
  return overloadOf(review, margin) ?? runs.jobs.events[0] ?? undecided;
}

const BROKEN_SESSIONS = 'transaction pooling breaks session state that the scripts use';

/** Whether `next` has 5% more throughput, or misses the checks by 10% less, without new errors. */
export function improves(next: StepOutcome, previous: StepOutcome): boolean {
  if (next.suffices) return true;
  if (next.objection === BROKEN_SESSIONS && previous.objection !== BROKEN_SESSIONS) return false;
  if (next.errorShare > previous.errorShare + ERROR_TOLERANCE) return false;
  if (next.throughput > 1.05 * previous.throughput) return true;
  if (next.errorShare === 0 && previous.errorShare > ERROR_TOLERANCE) return true;
  return next.throughput > 0.95 * previous.throughput && miss(next) < 0.9 * miss(previous);
}

/** Returns the product of the factors by which the failed checks miss their limits. */
function miss({ slo }: StepOutcome): number {
  const factors = slo.map(({ holds, left, right }) => {
    if (holds) return 1;
    if (left === null || right === null) return UNMEASURED_MISS;
    if (left <= 0 || right <= 0) return 2 + Math.abs(left - right);
    return Math.max(left / right, right / left);
  });
  return factors.reduce((product, factor) => product * factor, 1);
}
