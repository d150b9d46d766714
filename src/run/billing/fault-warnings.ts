/** Warns of a bill that counts a fault or a job otherwise than a month would. */
import { formatPercent } from '../../kernel/format.ts';
import { quotedName } from '../../measure/names.ts';
import { type Metrics, read } from '../../measure/reading.ts';
import { type Gap, gapOf, OF_USAGE, unaccepted } from '../../measure/uncertainty/gaps.ts';
import { type Warning, warnIf } from '../../measure/warnings.ts';
import type { Scenario } from '../../scenario/model.ts';
import { offersLoad } from '../../scenario/offered-load.ts';
import type { ClientGroup } from '../../scenario/workload-model.ts';
import { DAY, isOneTime } from '../../workload/load-curve.ts';

/** A smaller share of the bill is not worth a warning. */
const LEAST_SHARE = 0.02;

/** `billedWithFault` is the part of the monthly cost, in dollars, that a fault or a job affects. */
export function faultBillWarnings(metrics: Metrics, billedWithFault: number): Warning[] {
  const monthly = read(metrics).value('cost.monthly');
  const share = monthly ? billedWithFault / monthly : 0;
  return warnIf(
    share > LEAST_SHARE,
    { code: 'inexact-cost' },
    `${formatPercent(share)} of the monthly cost is usage that counts a fault or a rare job as ` +
      'if it lasted all month; take the cost from a run without it',
  );
}

/** Returns the recurring jobs, and the groups that `every` paces. */
export function recurringGroups({ workload }: Scenario): ClientGroup[] {
  return [...workload.clients.values()].filter(({ job, ...group }) => {
    const recurs = job ? !isOneTime(job) : group.every !== null;
    // A curve of zeros switches a group off.
    return recurs && offersLoad({ ...group, starts: 0, ends: null }, 0, DAY);
  });
}

/** Returns the gap of a bill that may have only the share `least` of the usage. */
export function lowUsageGaps({ acceptedGaps }: Scenario, least: number): Gap[] {
  if (least > 1 - LEAST_SHARE) return [];
  const text =
    'the monthly cost may lack usage that a job has held up or not finished; lengthen `duration`';
  const gap: Gap = {
    ...gapOf('cost', OF_USAGE, text),
    direction: 'optimistic',
    isOfRun: true,
    isOfTimeline: true,
    ...(least > 0 && { factor: 1 / least }),
  };
  return unaccepted([gap], acceptedGaps);
}

/**
 * Declares a gap for each recurring job whose usage the bill lacks, wholly or in part. `stateOf`
 * tells whether a group began work after the warm-up, and whether an execution is unfinished.
 */
export function unbilledJobWarnings(
  scenario: Scenario,
  stateOf: (group: string) => { readonly hasBegun: boolean; readonly isUnfinished: boolean },
): Warning[] {
  return recurringGroups(scenario).flatMap((group) => {
    const { hasBegun, isUnfinished } = stateOf(group.name);
    const named = `the job ${quotedName(group.name)}`;
    const what = hasBegun
      ? `the rest of ${named}, which had not finished; lengthen \`duration\``
      : `${named}, which does not start after the warm-up; change its time or \`duration\``;
    return warnIf(
      !hasBegun || isUnfinished,
      { code: 'inexact-cost', gap: 'cost' },
      `the monthly cost leaves out ${what}`,
    );
  });
}
