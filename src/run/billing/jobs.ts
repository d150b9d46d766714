/** Finds the recurring jobs that a run's bill has, and those that it lacks. */
import type { Measured } from '../../measure/measures.ts';
import { hasUsageCharges } from '../../measure/metrics/cost.ts';
import type { Observed } from '../../measure/observed.ts';
import { type Metrics, read } from '../../measure/reading.ts';
import type { JobUsage } from '../../measure/result.ts';
import type { Warning } from '../../measure/warnings.ts';
import type { Scenario } from '../../scenario/model.ts';
import type { ClientGroup } from '../../workload/clients.ts';
import { unbilledJobWarnings } from './fault-warnings.ts';

export function accountForJobs(
  scenario: Scenario,
  groups: readonly ClientGroup[],
  { charges, warmup }: Observed,
  { jobUsage }: Measured,
  metrics: Metrics,
): { jobUsage: JobUsage | null; ofJobs: Warning[] } {
  if (!hasUsageCharges(charges)) return { jobUsage: null, ofJobs: [] };
  const begun = groups.filter(({ requestedAt }) => requestedAt >= warmup);
  const namesOf = (some: readonly ClientGroup[]) => some.map(({ options }) => options.name);
  const doneBy = ({ options }: ClientGroup) =>
    read(metrics).amount(`clients.${options.name}.latency.count`);
  // Executions that have finished show how much the open ones can lack.
  const open = begun.filter(({ openExecutions }) => openExecutions > 0);
  const shares = open.map((each) => doneBy(each) / (doneBy(each) + each.openExecutions) || 1);
  const finishedShare = Math.min(1, ...shares);
  const jobs = begun.filter(({ jobWeight }) => jobWeight);
  const unfinished = namesOf(open.filter((each) => doneBy(each) === 0));
  return {
    jobUsage: {
      ...jobUsage,
      weights: Object.fromEntries(jobs.map((each) => [each.options.name, each.jobWeight!])),
      unfinished,
      finishedShare,
      leastShare: jobUsage.leastShare * finishedShare,
    },
    ofJobs: unbilledJobWarnings(scenario, (name) => ({
      hasBegun: namesOf(begun).includes(name),
      isUnfinished: unfinished.includes(name),
    })),
  };
}
