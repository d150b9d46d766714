/** Adds the usage of recurring jobs, which other runs have measured, to a review's bill. */

import { addItems, costMetrics } from '../../measure/bill.ts';
import { FIXED_CATEGORIES } from '../../measure/charges.ts';
import { type Metrics, read } from '../../measure/reading.ts';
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
  const tpsOf = (of: Metrics) => read(of).amount('throughput.tps');
  const jobsOf = ({ weights }: JobUsage) => Object.keys(weights);
  const counted: JobUsage[] = [];
  // The mean load includes a job with `for`.
  const isBilled = (name: string) =>
    counted.some((each) => jobsOf(each).includes(name)) ||
    (!own.weights[name] && !isIdle(name, metrics) && !isJob(scenario.workload.clients.get(name)!));
  let added: BillItem[] = [];
  let least = own.leastShare;
  const measured = [base, ...windows, ...wholes]
    .filter(({ result, isStopped }) => result.jobUsage && !isStopped)
    .map(({ result }) => ({ each: result.jobUsage!, tps: tpsOf(result.metrics) }))
    .sort((a, b) => a.each.unfinished.length - b.each.unfinished.length);
  for (const { each, tps } of measured) {
    const jobs = jobsOf(each);
    const weight = Math.max(0, ...jobs.map((name) => (isBilled(name) ? 0 : each.weights[name]!)));
    if (weight === 0) continue;
    // A frequent job runs beside each of the others, and counts once.
    const again = counted.findLast((other) => jobsOf(other).every((name) => jobs.includes(name)));
    added = addItems(added, addItems(each.items, again?.items ?? [], -1), 1);
    // The jobs get all CPU time beyond that of `base`, which is too little at a lighter load.
    added = addItems(added, addItems(each.cpuTime, own.cpuTime, -1), weight);
    const hidden = each.cpuTime.length > 0 ? weight * (1 - tps / tpsOf(metrics)) || 0 : 0;
    least = Math.min(least, each.finishedShare, 1 - hidden);
    counted.push(each);
  }

  const isUsage = ({ category }: BillItem) => !FIXED_CATEGORIES.includes(category);
  // A job with `for` runs throughout a window, which counts for the job's share of the time.
  const held = recurringGroups(scenario).flatMap(({ name, job }) => {
    if (!job?.lasts || isBilled(name)) return [];
    const [most] = windows
      .filter(({ result }) => !isIdle(name, result.metrics))
      .map((window) => addItems(withoutJobs(window), usual, -1).filter(isUsage))
      .sort((a, b) => dollarsOf(b) - dollarsOf(a));
    if (most) added = addItems(added, most, Math.min(1, job.lasts / meanInterval(job)));
    return most ? name : [];
  });

  const missed = names.filter((name) => !isBilled(name) && isIdle(name, metrics));
  const lacking = unbilledJobWarnings(scenario, (name) => ({
    hasBegun: !missed.includes(name) || held.includes(name),
    isUnfinished: counted.some(({ unfinished }) => unfinished.includes(name)),
  }));
  const billGaps = [...declaredGaps(scenario, lacking), ...lowUsageGaps(scenario, least)];
  if (held.length === 0 && counted.every((each) => each === own)) return { billed: base, billGaps };
  const bill = addItems(usual, added, 1);
  const costs = Object.fromEntries(costMetrics(bill, tpsOf(metrics)));
  const result = { ...base.result, bill, metrics: { ...metrics, ...costs } };
  return { billed: { ...base, result }, billGaps };
}

/** Includes the CPU credits that are left over, which a job spends first. */
function withoutJobs({ result: { bill, jobUsage } }: Sample): BillItem[] {
  const { items = [], cpuTime = [] } = jobUsage ?? {};
  return [...addItems(bill, items, -1), ...cpuTime.filter(({ quantity }) => quantity < 0)];
}

function dollarsOf(items: readonly BillItem[]): number {
  return sumOf(items, ({ monthly }) => monthly ?? 0);
}
