/** Orders candidates by their bills, or by the least that these may be. */

import type { CostCategory } from '../../measure/charges.ts';
import { read } from '../../measure/reading.ts';
import { loadVaries } from '../../scenario/offered-load.ts';
import { sumOf } from '../estimate/demand.ts';
import { type Candidate, cents, setupOf, usageOf } from './candidate.ts';
import { rankMachines } from './common/ranking.ts';
import type { Reviewed, Reviews } from './reviews.ts';

/** At a constant load, a confirmation has at least this share of the usage that was expected. */
const USAGE_SHARE = 0.9;

/** Ranks available candidates, the cheapest first. */
export function byCost(reviews: Reviews, candidates: readonly Candidate[]): Candidate[] {
  // A month of varying load uses less than one at its peak.
  const share = loadVaries(reviews.plan.whole.scenario) ? 0 : USAGE_SHARE;
  return rankMachines(candidates, (each) => {
    const { machine, isResized } = setupOf(each);
    const monthly = leastCost(reviews, each, share);
    return { machine, isResized, monthly, fixed: each.fixed ?? monthly };
  });
}

/** Traffic and backups do not depend on the hardware, so any run of the topology shows them. */
function leastCost(reviews: Reviews, candidate: Candidate, share: number): number {
  const own = reviews.done.get(candidate);
  const isConfirmed = ({ review }: Reviewed) => review.depth === 'confirm';
  if (own && isConfirmed(own) && own.review.monthly !== null) return cents(own.review.monthly);

  const relatives = reviews.relativesOf(candidate).map(([, reviewed]) => reviewed);
  const proven = relatives.find(isConfirmed);
  const usageIn = (category: CostCategory): number => {
    // A charge that is unknown adds nothing to a lower bound.
    const of = (reviewed: Reviewed | undefined) =>
      reviewed ? read(reviewed.runs.billed.result.metrics).total(`cost.${category}`) : 0;
    const isTraffic = category.endsWith('traffic');
    if (isTraffic && proven) return of(proven);
    if (own || isTraffic || category === 'backups') return share * of(own ?? relatives[0]);
    return share * (candidate.leastUsage.get(category) ?? 0);
  };
  return cents(candidate.fixed! + sumOf(usageOf(setupOf(candidate)), usageIn));
}
