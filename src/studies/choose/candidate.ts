/** Turns choices into candidates, and prices them with the estimator. */

import { formatBytes } from '../../kernel/format.ts';
import type { CostCategory } from '../../measure/charges.ts';
import type { BillItem } from '../../measure/result.ts';
import { judgeFigures } from '../../run/judge/judge.ts';
import { metricsOf } from '../../scenario/checks/expression.ts';
import { billOf } from '../estimate/bill.ts';
import { atLoad, sumOf, withData } from '../estimate/demand.ts';
import { estimate } from '../estimate/estimate.ts';
import { isOpenLoop } from '../review/implied.ts';
import type { Judgement } from '../verdicts/judge.ts';
import type { Choice, Status } from './choice.ts';
import { hasDisk } from './current.ts';
import type { Plan } from './plan.ts';
import { type Setup, Setups } from './setup.ts';
import { neededBytes } from './volumes.ts';

export interface Candidate {
  readonly choice: Choice;
  /** Null if it cannot be built or bought. */
  readonly setup: Setup | null;
  /** US dollars per month that do not depend on the load; null if unknown. */
  readonly fixed: number | null;
  /** The least US dollars per month that the estimator expects of each charge for usage. */
  readonly leastUsage: ReadonlyMap<CostCategory, number>;
  /** Set if it is out of the question whatever a run would show. */
  readonly exclusion: Outcome | null;
}

/** What a search has decided about a candidate, apart from the margin. */
export interface Outcome {
  readonly status: Exclude<Status, 'winner' | 'costlier'>;
  readonly reason: string | null;
  /** The requirements that it or a relative misses or leaves undecided. */
  readonly unmet?: readonly Judgement[];
}

/** The parts of a bill that are extrapolated from what a run used. */
export const USAGE: readonly CostCategory[] = [
  'io_requests',
  'cpu_credits',
  'zone_traffic',
  'region_traffic',
  'backups',
];

/** A candidate's usage is at least the estimate for this share of the load and the active data. */
const LEAST_SHARE = 0.5;
export const UNPRICED: Outcome = {
  status: 'unavailable',
  reason: 'has no known price; give its hardware an instance or a price',
};

export async function candidatesOf(plan: Plan, choices: readonly Choice[]): Promise<Candidate[]> {
  const setups = new Setups(plan);
  const candidates: Candidate[] = [];
  for (const choice of choices) candidates.push(priced(plan, choice, await setups.of(choice)));
  return candidates.sort(byFixedCharges);
}

/** Puts the unavailable candidates last. */
export function byFixedCharges(a: Candidate, b: Candidate): number {
  return (a.fixed ?? Number.MAX_VALUE) - (b.fixed ?? Number.MAX_VALUE);
}

function priced(plan: Plan, choice: Choice, setup: Setup | string): Candidate {
  const blank = { choice, fixed: null, leastUsage: new Map() };
  if (typeof setup === 'string')
    return { ...blank, setup: null, exclusion: { status: 'unavailable', reason: setup } };
  const { demand, correction } = plan.peaks[0]!.estimate.situation;
  const light = withData(atLoad(demand, LEAST_SHARE), 1, LEAST_SHARE);
  const { items } = billOf(estimate(light, setup.topology, setup.scenario, correction));
  const charges = items.filter(({ category }) => !usageOf(setup).includes(category));
  if (charges.some(({ monthly }) => monthly === null))
    return { ...blank, setup, exclusion: UNPRICED };
  const total = (some: readonly BillItem[]) => sumOf(some, ({ monthly }) => monthly ?? 0);
  // A closed loop does less on a smaller machine, and so has no least usage.
  const known = isOpenLoop(setup.scenario) ? USAGE : [];
  const leastUsage = new Map(
    known.map((each) => [each, total(items.filter(({ category }) => category === each))]),
  );
  const fixed = cents(total(charges));
  const reason = lackOfSpace(plan, choice, setup) ?? missedBudget(plan, fixed);
  const exclusion: Outcome | null = reason === null ? null : { status: 'pruned', reason };
  return { choice, setup, fixed, leastUsage, exclusion };
}

function lackOfSpace({ current, section }: Plan, choice: Choice, { machine }: Setup) {
  const days = section?.growth_days ?? 0;
  const needed = neededBytes(current, machine) + days * current.bytesPerDay;
  const { sizeBytes } = machine.disk;
  if (!hasDisk(choice.storage) || sizeBytes >= needed) return null;
  const when = days > 0 ? ` after ${days} days` : '';
  const need = `data and WAL need ${formatBytes(needed)}${when}`;
  return `${need}, but the disk has ${formatBytes(sizeBytes)}`;
}

function missedBudget({ slo }: Plan, fixed: number): string | null {
  const budget = slo.find(
    (check) =>
      check.operator.startsWith('<') &&
      check.left.kind === 'metric' &&
      metricsOf(check).every(({ name }) => name === 'cost.monthly') &&
      check.right.kind === 'number' &&
      !judgeFigures(check, { 'cost.monthly': fixed }).holds,
  );
  return budget ? `its fixed charges alone miss ${budget.text}` : null;
}

/** Returns the parts of a bill that depend on the load. */
export function usageOf({ isResized }: Setup): readonly CostCategory[] {
  return isResized ? [...USAGE, 'compute'] : USAGE;
}

/** Returns the setup of a candidate that is known to be available. */
export function setupOf({ setup }: Candidate): Setup {
  if (setup === null) throw new Error('an unavailable candidate has no setup');
  return setup;
}

export function cents(dollars: number): number {
  return Math.round(100 * dollars) / 100;
}
