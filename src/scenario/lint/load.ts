/** Warnings about load curves and jobs that do not fit the run. */

import { formatPercent } from '../../kernel/format.ts';
import { type Nanoseconds, toSeconds } from '../../kernel/time.ts';
import type { BillItem } from '../../measure/result.ts';
import { type Warning, warnIf } from '../../measure/warnings.ts';
import { DAY, jobStarts } from '../../workload/load-curve.ts';
import type { Scenario } from '../model.ts';
import { clockText, meanLoad, offersLoad, periodOf } from '../offered-load.ts';
import { type Finding, type WarningFinding, withGap } from '../problem.ts';
import type { ScenarioFile } from '../schema/root.ts';
import type { ClientGroup } from '../workload-model.ts';

type GroupFinding = Finding & Pick<WarningFinding, 'evidence'>;

const ONLY_IN_WARMUP =
  'gives the group work only during the warm-up; the metrics include only the transactions that ' +
  'outlast it';

export function loadWarnings(scenario: Scenario, file: ScenarioFile): WarningFinding[] {
  const groups = [...scenario.workload.clients.values()];
  const isUnused = file.workload.time_of_day !== undefined && periodOf(scenario) === null;
  const why = 'has no effect: no client group has a `daily` curve or works `at` a time of day';
  return [
    ...withGap(
      'outside-run',
      'anything',
      groups.flatMap((group) => groupWarning(scenario, group) ?? []),
    ),
    ...withGap('ignored-key', 'none', isUnused ? [{ path: ['workload', 'time_of_day'], why }] : []),
    ...withGap('ignored-key', 'plan', measuredLoadIn(file)),
  ];
}

/** A comparison applies these keys, and then removes the section. */
function measuredLoadIn({ compare }: ScenarioFile): Finding[] {
  const why =
    'sets the load only in `pgherd compare`; for other commands, write the `rate` and the ' +
    '`weight` that it reports, and remove this key';
  const keys = (['cpu', 'load'] as const).filter((key) => compare?.[key] !== undefined);
  return keys.map((key) => ({ path: ['compare', key], why }));
}

function groupWarning(scenario: Scenario, group: ClientGroup): GroupFinding | null {
  const { warmup, duration } = scenario;
  const { job, rateCurve, countCurve, name } = group;
  const curve = rateCurve ?? countCurve;
  // A curve of zeros is a deliberate way to switch a group off.
  if (curve ? curve.points.every(({ value }) => value === 0) : !job) return null;
  const path = ['workload', 'clients', name, job ? 'at' : rateCurve ? 'rate' : 'count'];
  const warn = (why: string) => ({ path, why, atKey: true });
  if (!offersLoad(group, 0, duration)) return warn(neverRuns(scenario, group));
  if (!offersLoad(group, warmup, duration))
    return { ...warn(ONLY_IN_WARMUP), evidence: { closedBy: lastingWork(group) } };
  const last = curve?.points.at(-1)?.at ?? 0;
  if (curve?.cycle || last <= duration) return null;
  return warn(
    `has a point at ${toSeconds(last)} s, but the run ends at ${toSeconds(duration)} s; ` +
      'lengthen `duration` to reach it',
  );
}

/**
 * Returns the metrics that count the work which a group began in the warm-up and continued after
 * it. A stream of transactions always has a last one, which counts only if it stays open.
 */
function lastingWork({ name, job }: ClientGroup): string[] {
  const isSingle = job && job.lasts === null;
  const counts = isSingle ? ['unfinished', 'latency.count', 'errors'] : ['unfinished'];
  return counts.map((each) => `clients.${name}.${each}`);
}

function neverRuns({ duration, workload }: Scenario, group: ClientGroup): string {
  const { job, rateCurve, countCurve, starts, ends } = group;
  const start = workload.timeOfDay ?? 0;
  const [due] = job ? jobStarts(job, 0, duration) : [];
  const what = job ? 'the job never runs' : 'the group never works';
  if (due !== undefined && (starts > 0 || ends !== null))
    return `${what}: its times are outside the group's \`starts\` and \`ends\``;
  if ((job ?? rateCurve ?? countCurve)?.cycle?.period !== DAY)
    return `${what}: the run ends at ${toSeconds(duration)} s; lengthen \`duration\``;
  const [from, to] = [start, (start + duration) % DAY].map((at: Nanoseconds) => clockText(at));
  return (
    `${what}: the run lasts from ${from} to ${to}; ` +
    'set `workload.time_of_day` or lengthen `duration`'
  );
}

/** A run whose mean load is this close to that of a whole cycle can stand for a month. */
const REPRESENTATIVE = 0.1;

/** Warns if the bill extrapolates usage from an untypical part of a repeating load. */
export function billWarnings(scenario: Scenario, bill: readonly BillItem[]): Warning[] {
  const period = periodOf(scenario);
  const byUse = bill.some(({ category }) => /_traffic$|^io_requests$/.test(category));
  if (period === null || !byUse) return [];
  const [run, cycle] = [meanLoad(scenario), meanLoad(scenario, 0, period)];
  const ratio = cycle.rate > 0 ? run.rate / cycle.rate : run.sessions / cycle.sessions;
  const whole = period === DAY ? 'day' : 'cycle';
  return warnIf(
    Math.abs(ratio - 1) > REPRESENTATIVE,
    { code: 'inexact-cost', gap: 'cost' },
    'the monthly cost of traffic and I/O requests is extrapolated from this run, whose load is ' +
      `${formatPercent(ratio)} of the mean over a whole ${whole}; run a whole ${whole} to ` +
      'price them',
  );
}
