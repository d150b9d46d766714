/** Judges the result of one configuration on the ladder. */

import { read } from '../../measure/reading.ts';
import type { ComparisonResult, RunResult } from '../../measure/result.ts';
import type { Run } from '../../scenario/variants.ts';
import { rejectionsIn } from '../size/rejections.ts';
import { unsustained } from '../size/sustained.ts';
import { bottleneck, type Resource } from '../utilization.ts';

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
/** The rejected attempts per completed transaction that a configuration may have. */
const REJECTION_TOLERANCE = 0.01;
/** The factor by which a check without a finite ratio counts as missed. */
const UNMEASURED_MISS = 1e6;

/** Summarizes a result. `today` is null for the unchanged scenario. */
export function outcomeOf(run: Run, result: RunResult, today: StepOutcome | null): StepOutcome {
  const { metrics, slo = [] } = result;
  const all = read(metrics);
  const errors = all.amount('errors');
  const errorShare = errors / Math.max(1, errors + all.amount('latency.count'));
  const hasNewErrors = today !== null && errorShare > today.errorShare + ERROR_TOLERANCE;
  const objection = hasNewErrors ? 'more transactions fail than today' : objectionTo(run, result);
  return {
    suffices: objection === null && slo.every(({ holds }) => holds),
    slo,
    objection,
    bottleneck: bottleneck(run, result),
    throughput: all.amount('throughput.tps'),
    errorShare,
    monthlyCost: all.value('cost.monthly'),
    servers: run.scenario.servers.size,
    staleShare: all.value('reads.stale_fraction'),
    cacheHitRatio: all.value('cache.hit_ratio'),
  };
}

function objectionTo(run: Run, result: RunResult): string | null {
  const all = read(result.metrics);
  if (all.total('<section>.<pool>.broken.<state>') > 0) return BROKEN_SESSIONS;
  if (rejectionsIn(result) > REJECTION_TOLERANCE * all.amount('latency.count'))
    return 'transactions fail for lack of connections or other resources';
  // Other errors are compared with today's instead, since a workload may include some.
  return unsustained(run, result);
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
