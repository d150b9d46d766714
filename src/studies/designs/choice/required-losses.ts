/** Estimates the states that a design must survive, for the search for its machine. */

import type { Shortfall } from '../../estimate/checks.ts';
import { worstOf } from '../../estimate/checks.ts';
import type { Estimate } from '../../estimate/estimate.ts';
import type { Situation } from '../../estimate/server.ts';
import type { ReviewedLoss, ReviewRow } from '../../failover/review-row.ts';
import type { Aftermath } from '../../review/after-loss.ts';
import {
  countReaders,
  judgeState,
  lossesOf,
  mustSurvive,
  situationAfter,
} from '../../review/after-loss.ts';
import { cacheLossesLike, type Loss, servingKey } from '../../review/surviving-state.ts';
import type { Need } from './appraisal.ts';
import { expectedReview } from './expected-review.ts';

const EVENTS: Readonly<Record<ReviewedLoss, string>> = {
  host: 'a lost host',
  zone: 'a lost zone',
  region: 'a lost region',
  replica: 'a lost replica',
  mistake: 'a restore',
};

/** Returns the rows of the losses that a design must survive, and from which it can recover. */
export function requiredLosses(need: Need): ReviewRow[] {
  const { scenario } = need.run;
  if (!scenario.drill?.survive) return [];
  const { review } = expectedReview(need);
  return review.filter(({ loss, method }) => method !== 'none' && mustSurvive(scenario, loss));
}

/** Returns the required losses, and those of their kinds that take a cache away. */
export function allRequiredLosses(need: Need): (ReviewRow & Loss)[] {
  const design = { topology: need.outline.topology, scenario: need.run.scenario };
  return requiredLosses(need).flatMap((row) => [row, ...cacheLossesLike(row, design)]);
}

/**
 * Judges the states that a design must survive. Without such a requirement, the loss of a replica
 * must still saturate no other server.
 */
export function judgeLosses(need: Need, peaks: readonly Estimate[]): Aftermath {
  const required = allRequiredLosses(need);
  const all = peaks.flatMap(({ situation }) => {
    const losses = required.length > 0 ? required : lossesOf('replica', situation.topology);
    const seen = new Set([describeState(situation, situation)]);
    return losses.flatMap((loss) => {
      const after = situationAfter(loss, situation);
      const state = describeState(after, situation);
      if (seen.has(state)) return [];

      seen.add(state);
      const { saturation, slowness } = judgeState(need, after, situation);
      const named = (found: Shortfall | null) =>
        found && { ...found, text: `after ${EVENTS[loss.loss]}, ${found.text}` };
      return { saturation: named(saturation), slowness: required[0] ? named(slowness) : null };
    });
  });
  return {
    saturation: worstOf(all.flatMap(({ saturation }) => saturation ?? [])),
    slowness: worstOf(all.flatMap(({ slowness }) => slowness ?? [])),
  };
}

/** Whether standbys serve reads, so that a loss can add to the work of the other servers. */
export function hasReaders({ situation }: Estimate): boolean {
  return countReaders(situation) > 0;
}

/** Returns a text that is equal for states which serve the load alike. */
function describeState(state: Situation, healthy: Situation): string {
  return `${servingKey(state, healthy)} ${countReaders(state)}`;
}
