/** The requirements that a search adds to those of its scenario. */

import { significant } from '../../kernel/format.ts';
import { read } from '../../measure/reading.ts';
import type { RunResult } from '../../measure/result.ts';
import { isGuessedCheck } from '../../run/judge/guessed-grouping.ts';
import { checkedMetrics, isAbout, overAllClients } from '../../scenario/checks/concerns.ts';
import { type Comparison, parseComparison } from '../../scenario/checks/expression.ts';
import type { Scenario } from '../../scenario/model.ts';
import { isClosedLoop } from '../baseline/rates.ts';
import { isAboutFailure } from '../verdicts/judge.ts';
import { rejectionsIn } from '../verdicts/overload.ts';
import type { SearchRequirement } from './choice.ts';

/** The implied requirement that no backlog, replication lag or write-back keeps growing. */
export const SUSTAINED = 'a sustainable load';

const DEFAULT_P99_MS = 50;
/** A candidate may complete this share of the load; arrivals vary from run to run. */
const KEEPS_UP = 0.9;

export function limitsLoss({ slo }: Scenario): boolean {
  return slo.some((check) => isAbout(check, 'loss'));
}

export function limitsDowntime(scenario: Scenario): boolean {
  const isInSlo = scenario.slo.some((check) =>
    isAbout(check, 'downtime', 'availability', 'failover'),
  );
  return isInSlo || scenario.drill?.availability != null;
}

/** Returns the scenario's `slo`, with a latency limit if it requires nothing under load. */
export function statedRequirements(
  scenario: Scenario,
  peaks: readonly Pick<RunResult, 'metrics'>[],
  latencyFactor: number,
): SearchRequirement[] {
  const stated = scenario.slo.map((check): SearchRequirement => {
    return { text: check.text, origin: 'slo', isAboutFailure: isAboutFailure(check) };
  });
  const judged = scenario.slo.filter((check) => !isGuessedCheck(scenario, check));
  if (judged.some((check) => !isAboutFailure(check) && !isAbout(check, 'cost'))) return stated;
  // Queueing for a session is left out, so that an overloaded scenario sets no lax limit.
  const p99s = peaks.flatMap(({ metrics }) => read(metrics).value('latency.service.p99') ?? []);
  const limit = Math.max(
    DEFAULT_P99_MS,
    ...p99s.map((p99) => significant(1000 * latencyFactor * p99, 2)),
  );
  return [
    { text: `latency.p99 < ${limit}ms`, origin: 'default', isAboutFailure: false },
    ...stated,
  ];
}

/** Whether the throughput depends on the server's speed. A scheduled job does not make it so. */
export function hasOwnPace({ workload }: Scenario): boolean {
  return [...workload.clients.values()].some(isClosedLoop);
}

/** Whether every client group has arrivals that do not depend on the server's speed. */
export function isOpenLoop({ workload }: Scenario): boolean {
  return [...workload.clients.values()].every(({ rate, every }) => rate !== null || every !== null);
}

/**
 * Returns the checks that keep a candidate from meeting a latency limit by doing less work: it must
 * complete the load, with no more errors than the scenario as written. They apply to screening
 * runs, where `window` is the scenario and `current` the result of the unchanged configuration.
 */
export function impliedChecks(
  slo: Scenario['slo'],
  window: Scenario,
  current: Pick<RunResult, 'metrics'>,
): string[] {
  const all = read(current.metrics);
  const seconds = (window.duration - window.warmup) / 1e9;
  const tps = all.amount('throughput.tps');
  const errorRate = Math.max(0, all.amount('errors') - rejectionsIn(current)) / seconds;
  const errorShare = errorRate / Math.max(tps + errorRate, 1e-9);
  const offered = isOpenLoop(window) ? offeredLoad(window, seconds) : 0;
  // More errors than this are a sign of overload, not part of the workload.
  const usualErrors = Math.min(errorShare, 0.2);
  const least = KEEPS_UP * Math.max(tps, offered * (1 - usualErrors));
  const allowed = Math.ceil((0.01 + 1.5 * usualErrors) * Math.max(tps, offered) * seconds);
  const named = slo.flatMap((check) =>
    checkedMetrics(overAllClients(check, window.workload.clients)),
  );
  const has = (metric: string) => named.some(({ name }) => name === metric);
  return [
    ...(has('throughput.tps') ? [] : [`throughput.tps >= ${significant(least, 3)}`]),
    ...(has('errors') ? [] : [`errors <= ${allowed}`]),
  ];
}

/** A rate that the arrivals of a run exceed with near certainty: three standard deviations less. */
function offeredLoad({ workload }: Scenario, seconds: number): number {
  const rate = [...workload.clients.values()]
    .filter(({ starts, ends }) => starts === 0 && ends === null)
    .reduce((sum, group) => sum + (group.rate ?? 0), 0);
  return Math.max(0, rate - 3 * Math.sqrt(rate / seconds));
}

export function comparisonsOf(texts: readonly string[]): Comparison[] {
  return texts.map(parseComparison).flatMap((parsed) => (parsed.ok ? [parsed.comparison] : []));
}
