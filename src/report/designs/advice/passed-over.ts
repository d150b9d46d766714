/** Says why cheaper designs that qualify were not recommended. */

import type { DesignComparison, DesignFigures, RuleName } from '../../../studies/designs/result.ts';
import { isBuilt } from '../../../studies/designs/winners.ts';
import { otherCloudTitle } from '../cells.ts';
import { featuredOf, MOST_ROWS } from '../featured.ts';
import { remarkLines } from '../remarks.ts';
import { hasLadder } from './ladder.ts';

/** Each completes "it costs less, but ..." for a design that breaks the rule. */
const REASONS: Readonly<Record<RuleName, (figures: DesignFigures) => string>> = {
  margin: () => 'lacks the margin',
  unsharded: () => 'needs a sharded schema',
  failover: () => 'has no automatic failover',
  cloud: ({ cloud }) => `needs a move to ${otherCloudTitle(cloud)}`,
  sharded: () => 'is not sharded',
  lossless: () => 'can lose commits in a failover',
  survivors: () => 'misses the peak after a lost host',
  sites: () => 'stays in the first site',
  platform: () => 'needs Kubernetes',
  management: ({ isSelfManaged }) =>
    isSelfManaged ? 'needs staff to run it' : 'needs a move to a managed service',
  sla: () => 'has no SLA for the required availability',
  service: () => 'needs a migration from today’s service',
  copy: () => 'lacks today’s copy in a second region',
  design: () => 'changes today’s design',
};

/** A row of the ladder says that its designs break these. */
const LEVEL_RULES: readonly RuleName[] = ['failover', 'lossless'];

/** Returns a sentence for each reason. Unless `isFull`, it covers only the summary's designs. */
export function passedOverLines(comparison: DesignComparison, isFull = false): string[] {
  const { designs, recommendation } = comparison;
  const shown = isFull ? designs.filter(isBuilt) : featuredOf(comparison, MOST_ROWS);
  const isSaid = (rule: RuleName) => hasLadder(comparison) && LEVEL_RULES.includes(rule);
  const reasoned = (recommendation?.passedOver ?? []).flatMap(({ design, rule }) => {
    const found = shown.find(({ name }) => name === design);
    if (!found || (!isFull && isSaid(rule))) return [];
    return [{ name: design, reason: `costs less, but ${REASONS[rule](found.figures)}.` }];
  });
  const asSubject = (names: string, count: number) => (count > 1 ? `Each of ${names}` : names);
  return remarkLines(reasoned, ({ reason }) => [reason], asSubject);
}
