/** Names the candidate that the estimator expects to be the cheapest with the margin. */

import { missesLatency } from '../estimate/checks.ts';
import { excessesOver } from '../review/margin.ts';
import { type Candidate, isAlive, setupOf } from './candidate.ts';
import type { LikelyHardware } from './choice.ts';
import { byCost } from './costs.ts';
import type { Evaluator } from './evaluator.ts';
import { Forecasts } from './forecasts.ts';
import { grownTables } from './grown-data.ts';
import { labelOf } from './labels.ts';
import { GROWTH_DAYS } from './offers.ts';
import type { Plan } from './plan.ts';
import { findUnfitness, pruneUnfit } from './unfit.ts';

/**
 * Returns the first of `ranked` that has spare capacity and meets the latency limits, by
 * `forecasts`. Estimated latencies are rough, so they are ignored if they rule out all.
 */
export function favouriteOf(
  { slo, margin }: Plan,
  forecasts: Forecasts,
  ranked: readonly Candidate[],
): Candidate | undefined {
  const isQuick = (each: Candidate) =>
    forecasts.of(each).every(({ estimate }) => !missesLatency(estimate, slo));
  const hasSpareCapacity = (each: Candidate) =>
    !forecasts
      .of(each)
      .flatMap(({ estimate }) => excessesOver(margin, estimate))
      .some(({ kind }) => kind === 'cpu' || kind === 'disk' || kind === 'network');
  return (
    ranked.find((each) => hasSpareCapacity(each) && isQuick(each)) ?? ranked.find(hasSpareCapacity)
  );
}

/** Describes the favourite before any candidate has run. */
export function likelyHardware(name: string, evaluator: Evaluator): LikelyHardware {
  const { plan, candidates } = evaluator;
  const days = plan.section?.growth_days ?? GROWTH_DAYS;
  pruneUnfit(evaluator);
  const lasting = candidates.filter((each) => isAlive(each) && !findUnfitness(plan, each, days));
  const forecasts = new Forecasts(plan, grownTables(plan.current, days));
  const likely = favouriteOf(plan, forecasts, byCost(evaluator, lasting));
  if (!likely) return { name, servers: 0, label: null, fixedMonthly: null };
  const { scenario, isResized } = setupOf(likely);
  return {
    name,
    servers: scenario.servers.size,
    label: labelOf(likely.choice, plan.current),
    fixedMonthly: isResized ? null : likely.fixed,
  };
}
