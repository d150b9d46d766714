/** Describes and measures the requirements that a design misses. */

import { ln } from '../../../kernel/arithmetic.ts';
import type { Requirement } from '../../../run/requirements.ts';
import type { ReviewRow } from '../../failover/review-row.ts';
import { type Judgement, missedOf } from '../../verdicts/judge.ts';
import { judgeSurvival } from '../../verdicts/survival.ts';

/** The gap of a miss without figures, such as the loss of all data. It exceeds any other. */
const UNMEASURED = 100;

/**
 * Returns 0 without a miss. Each adds the logarithm of the factor by which it misses. `recovered`
 * names the requirements whose RTO and RPO hold, so that only a slow peak afterwards can miss them.
 */
export function measureGap(
  missed: readonly Judgement[],
  recovered: readonly string[] = [],
): number {
  let gap = 0;
  for (const { text, left, right } of missed) {
    if (recovered.includes(text)) gap += 1;
    else if (left === null || right === null || !Number.isFinite(left)) gap += UNMEASURED;
    // A limit of 0 has no factor, so the excess counts in its own unit.
    else if (Math.min(left, right) <= 0) gap += 1 + ln(1 + Math.abs(left - right));
    else gap += 1 + Math.abs(ln(left / right));
  }
  return gap;
}

/**
 * Measures by how much the loss of the region misses the limits on disasters that it breaks. Their
 * own judgements have no figures, so a design that never recovers would seem as near as any other.
 */
export function listRegionMisses(
  requirements: readonly Requirement[],
  missed: readonly Judgement[],
  region: ReviewRow | undefined,
): Judgement[] {
  if (region === undefined) return [];
  const broken = missed.filter(({ brokenBy }) => brokenBy?.includes(region.failure));
  const judged = requirements.flatMap((each) => {
    if (each.needs !== 'drill' || !broken.some(({ text }) => text === each.text)) return [];
    const survival = { ...each, needs: 'survival', loss: 'region' } as const;
    return judgeSurvival(survival, { review: [region], unprobed: [] });
  });
  return missedOf(judged);
}
