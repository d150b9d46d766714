/** Adds the usage of recurring jobs, which other runs have measured, to a review's bill. */

import { addItems, costMetrics } from '../../measure/bill.ts';
import { FIXED_CATEGORIES } from '../../measure/charges.ts';
import { read } from '../../measure/reading.ts';
import type { BillItem, JobUsage } from '../../measure/result.ts';
import type { Gap } from '../../measure/uncertainty/gaps.ts';
import {
  lowUsageGaps,
  recurringGroups,
  unbilledJobWarnings,
} from '../../run/billing/fault-warnings.ts';
import { declaredGaps } from '../../run/judge/run-gaps.ts';
import { isIdle } from '../../run/judge/work.ts';
import type { Scenario } from '../../scenario/model.ts';
import { isJob, isRare, jobWeight, meanInterval } from '../../workload/job-weight.ts';
import { hasClosedLoop } from '../baseline/rates.ts';
import { sumOf } from '../estimate/demand.ts';
import type { Sample } from '../simulator.ts';

function listJobs(scenario: Scenario): string[] {
  return recurringGroups(scenario).flatMap((each) => (each.job || isJob(each) ? each.name : []));
}

/**
 * Whether the whole scenario with its jobs gives a better bill than a window. The work that a rare
 * job leaves to others, such as pruning, would count too often, but a closed loop has no mean load.
 */
export function isBilledWhole(scenario: Scenario): boolean {
  const { faults, warmup: from, duration: to } = scenario;
  const hasRare = recurringGroups(scenario).some((each) => isRare(jobWeight(each, { from, to })));
  const hasOnlyJobs = faults.length === 0 && listJobs(scenario).length > 0;
  return hasOnlyJobs && (!hasRare || hasClosedLoop(scenario));
}

/** `windows` are those of the peaks, and `wholes` the runs of the whole scenario at any load. */
export function billWithJobs(
  scenario: Scenario,
  base: Sample,
  windows: readonly Sample[],
  wholes: readonly Sample[] = [],
): { billed: Sample; billGaps: Gap[] } {
  const { metrics, jobUsage: own } = base.result;
  const names = listJobs(scenario);
  if (!own || names.length === 0) return { billed: base, billGaps: [] };
  const usual = withoutJobs(base);
  const counted: JobUsage[] = [];
  const isCounted = (name: string) => counted.some(({ jobs }) => jobs.includes(name));
  let bill = usual;
  const measured = [base, ...windows, ...wholes]
    .flatMap(({ result, isStopped }) => (!isStopped && result.jobUsage) || [])
    .sort((a, b) => a.unfinished.length - b.unfinished.length);
  for (const each of measured) {
    if (each.jobs.every(isCounted)) continue;
    // A frequent job runs beside each of the others, and counts once.
    const again = counted.findLast(({ jobs }) => jobs.every((name) => each.jobs.includes(name)));
    bill = addItems(bill, addItems(each.items, again?.items ?? [], -1), 1);
    counted.push(each);
  }

  // A window holds a job with a stated length for ever.
  const held = recurringGroups(scenario).flatMap(({ name, job }) => {
    if (!job?.lasts || isCounted(name) || !isIdle(name, metrics)) return [];
    const [added] = windows
      .filter(({ result }) => !isIdle(name, result.metrics))
      .map((window) => addItems(withoutJobs(window), usual, -1).filter(isUsage))
      .sort((a, b) => dollarsOf(b) - dollarsOf(a));
    if (added) bill = addItems(bill, added, Math.min(1, job.lasts / meanInterval(job)));
    return added ? name : [];
  });

  const missed = names.filter((name) => !isCounted(name) && isIdle(name, metrics));
  const lacking = unbilledJobWarnings(scenario, (name) => ({
    hasBegun: !missed.includes(name) || held.includes(name),
    isUnfinished: counted.some(({ unfinished }) => unfinished.includes(name)),
  }));
  const billGaps = [...declaredGaps(scenario, lacking), ...lowUsageGaps(scenario, own.leastShare)];
  if (held.length === 0 && counted.every((each) => each === own)) return { billed: base, billGaps };
  const costs = Object.fromEntries(costMetrics(bill, read(metrics).amount('throughput.tps')));
  const result = { ...base.result, bill, metrics: { ...metrics, ...costs } };
  return { billed: { ...base, result }, billGaps };
}

function withoutJobs({ result: { bill, jobUsage } }: Sample): BillItem[] {
  return addItems(bill, jobUsage?.items ?? [], -1);
}

function isUsage({ category }: BillItem): boolean {
  return !FIXED_CATEGORIES.includes(category);
}

function dollarsOf(items: readonly BillItem[]): number {
  return sumOf(items, ({ monthly }) => monthly ?? 0);
}
