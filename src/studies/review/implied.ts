/** The checks that a scenario must pass without stating them. */

import { significant } from '../../kernel/format.ts';
import { read } from '../../measure/reading.ts';
import type { RunResult } from '../../measure/result.ts';
import { judgeFigures } from '../../run/judge/judge.ts';
import { checkedMetrics, overAllClients } from '../../scenario/checks/concerns.ts';
import { type Comparison, parseComparison } from '../../scenario/checks/expression.ts';
import type { Scenario } from '../../scenario/model.ts';
import type { Sample } from '../simulator.ts';
import type { Judgement } from '../verdicts/judge.ts';
import { rejectionsIn } from '../verdicts/overload.ts';
import { measuredSeconds } from './windows.ts';

/** A window may complete this share of the load; arrivals vary from run to run. */
const KEEPS_UP = 0.9;

/** The checks on throughput and errors at one peak. */
export interface Implied {
  readonly checks: readonly Comparison[];
  /** The measured time to which the limit on errors applies. */
  readonly seconds: number;
}

/** Returns the checks by which a window does as much work as `reference`, or as it is offered. */
export function impliedBy(reference: Sample): Implied {
  const { scenario } = reference.run;
  const checks = comparisonsOf(impliedChecks(scenario.slo, scenario, reference.result));
  return { checks, seconds: measuredSeconds(reference) };
}

/** Judges the window of each peak. Without `known` checks, each is its own reference. */
export function judgeImplied(windows: readonly Sample[], known?: readonly Implied[]): Judgement[] {
  return windows.flatMap((window, peak) => {
    const { checks, seconds } = known?.[peak] ?? impliedBy(window);
    const all = read(window.result.metrics);
    const share = window.isStopped ? 1 : seconds / measuredSeconds(window);
    const figures = {
      'throughput.tps': all.amount('throughput.tps'),
      errors: Math.floor(share * all.amount('errors')),
    };
    return checks.map((check) => judgeFigures(check, figures));
  });
}

/** Returns a miss for each server that ran out of memory or panicked in a run without faults. */
export function crashesIn({ result }: Sample): Judgement[] {
  return read(result.metrics)
    .ranked('servers.<server>.{oom_kills,panics}')
    .map(({ name, value }) => violated(`${name} == 0`, `observed ${value}`));
}

/** Returns a miss for each invariant that a run has broken. */
export function violationsIn({ result }: Sample): Judgement[] {
  return result.invariants.flatMap(({ name, verdict, why = 'violated' }) =>
    verdict === 'broken' ? violated(name, why) : [],
  );
}

function violated(text: string, reason: string): Judgement {
  return { text, left: null, right: null, holds: false, reason };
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
