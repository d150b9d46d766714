/** The full-scale bill: that of the windows, with usage averaged over the whole run. */
import { keyOf, withQuantity } from '../../measure/bill.ts';
import { HOURS_PER_MONTH, isOfCpuTime } from '../../measure/metrics/cost.ts';
import type { BillItem } from '../../measure/result.ts';
import type { Scenario } from '../../scenario/model.ts';
import { groupVaries } from '../../scenario/offered-load.ts';
import { isRare, jobWeight } from '../../workload/job-weight.ts';
import { weightedMean } from './window-metrics.ts';
import type { Window } from './windows.ts';

export function combinedBill(scenario: Scenario, windows: readonly Window[]): BillItem[] {
  const { usual, weight } = withoutRareJobs(scenario, windows);
  const all = windows.flatMap(({ result }) => result.bill);
  const items = [...new Map(all.map((item) => [keyOf(item), item])).values()].map((item) => {
    const over = (some: readonly Window[]) =>
      surplusCredits(scenario, some, item) ?? meanQuantity(some, item);
    const base = over(isOfCpuTime(item) ? usual : windows);
    return withQuantity(item, base + weight * (over(windows) - base));
  });
  return items.filter(({ quantity }) => quantity > 0);
}

/** See `JobUsage.leastShare`. */
export function leastUsageShare(windows: readonly Window[]): number {
  const timeOf = (share: (window: Window) => number) =>
    windows.reduce((sum, each) => sum + each.standsFor * share(each), 0);
  return timeOf(({ result }) => result.jobUsage?.leastShare ?? 1) / timeOf(() => 1);
}

function meanQuantity(windows: readonly Window[], item: BillItem): number {
  const time = windows.reduce((sum, { standsFor }) => sum + standsFor, 0);
  const quantities = windows.map(({ result: { bill } }) =>
    bill.reduce((sum, each) => sum + (keyOf(each) === keyOf(item) ? each.quantity : 0), 0),
  );
  return quantities.every((each) => each === quantities[0])
    ? quantities[0]!
    : quantities.reduce((sum, each, i) => sum + (each * windows[i]!.standsFor) / time, 0);
}

/**
 * Returns the windows that show the usual CPU time, and the weight of what rare jobs add to it. As
 * in a full run, the two are told apart only if the rest of the load is constant.
 */
function withoutRareJobs({ workload, warmup, duration }: Scenario, windows: readonly Window[]) {
  const rareWeights = ({ run }: Window) =>
    [...run.scenario.workload.clients.values()].map((each) => each.jobWeight).filter(isRare);
  const usual = windows.filter((each) => each.standsFor > 0 && rareWeights(each).length === 0);
  const varies = [...workload.clients.values()].some(
    (group) =>
      !isRare(jobWeight(group, { from: warmup, to: duration })) &&
      groupVaries(group, warmup, duration),
  );
  const weight = Math.max(0, ...windows.flatMap(rareWeights));
  return { usual: varies || usual.length === 0 ? windows : usual, weight };
}

/**
 * Quiet hours earn the CPU credits that busy ones spend, so only the mean utilization counts. The
 * result is negative if credits are left over.
 */
function surplusCredits(scenario: Scenario, windows: readonly Window[], item: BillItem) {
  const { usage } =
    windows[0]!.charges.find(
      ({ category, subject }) => category === item.category && subject === item.subject,
    ) ?? {};
  if (usage?.kind !== 'cpu-surplus') return null;
  const server = [...scenario.servers.values()].find(({ host }) => host === usage.host);
  if (!server) return null;
  const utilization = weightedMean(windows, `servers.${server.name}.cpu.utilization`) ?? 0;
  return (utilization - usage.baseline) * usage.vcpus * HOURS_PER_MONTH;
}
