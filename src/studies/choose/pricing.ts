/** Turns choices into candidates, and prices them with the estimator. */

import type { CostCategory } from '../../measure/charges.ts';
import type { BillItem } from '../../measure/result.ts';
import { billOf } from '../estimate/bill.ts';
import { atLoad, sumOf, withData } from '../estimate/demand.ts';
import { estimate } from '../estimate/estimate.ts';
import { isOpenLoop } from '../review/implied.ts';
import { type Candidate, cents, USAGE } from './candidate.ts';
import type { Choice } from './choice.ts';
import type { Plan } from './plan.ts';
import { type Setup, Setups } from './setup.ts';

/** A candidate's usage is at least the estimate for this share of the load and the active data. */
const LEAST_SHARE = 0.5;
const NO_PRICE = 'has no known price; give its hardware an instance or a price';

/** Returns the candidates by fixed charges, the unavailable ones last. */
export async function candidatesOf(plan: Plan, choices: readonly Choice[]): Promise<Candidate[]> {
  const setups = new Setups(plan);
  const candidates: Candidate[] = [];
  for (const choice of choices) candidates.push(priced(plan, choice, await setups.of(choice)));
  const rank = ({ fixed }: Candidate) => fixed ?? Number.MAX_VALUE;
  return candidates.sort((a, b) => rank(a) - rank(b));
}

function priced(plan: Plan, choice: Choice, setup: Setup | string): Candidate {
  const blank = { choice, fixed: null, leastUsage: new Map(), missed: [] };
  if (typeof setup === 'string')
    return { ...blank, setup: null, status: 'unavailable', reason: setup };
  const { demand, correction } = plan.peaks[0]!.estimate.situation;
  const light = withData(atLoad(demand, LEAST_SHARE), 1, LEAST_SHARE);
  const { items } = billOf(estimate(light, setup.topology, setup.scenario, correction));
  const varying: readonly CostCategory[] = setup.isResized ? [...USAGE, 'compute'] : USAGE;
  const fixed = items.filter(({ category }) => !varying.includes(category));
  if (fixed.some(({ monthly }) => monthly === null))
    return { ...blank, setup, status: 'unavailable', reason: NO_PRICE };
  const total = (some: readonly BillItem[]) => sumOf(some, ({ monthly }) => monthly ?? 0);
  // A closed loop does less on a smaller machine, and so has no least usage.
  const known = isOpenLoop(setup.scenario) ? USAGE : [];
  const leastUsage = new Map(
    known.map((each) => [each, total(items.filter(({ category }) => category === each))]),
  );
  return { ...blank, setup, fixed: cents(total(fixed)), leastUsage, status: null, reason: null };
}
