/** Judges one simulation of a capacity search. */
import { toSeconds } from '../../kernel/time.ts';
import { read } from '../../measure/reading.ts';
import type { ComparisonResult, RunResult } from '../../measure/result.ts';
import { type Comparison, metricsOf } from '../../scenario/checks/expression.ts';
import { loadAt, peakLoad } from '../../scenario/offered-load.ts';
import type { Run } from '../../scenario/variants.ts';
import type { ClientGroup } from '../../scenario/workload-model.ts';
import { overloadOf } from '../overload.ts';
import { bottleneck, utilizations } from '../utilization.ts';
import { scopeOf } from '../window.ts';
import type { CheckAtCapacity, Probe } from './result.ts';

/** A simulated run at `factor` times the scenario's load. */
export interface Trial {
  readonly factor: number;
  readonly isFullRun: boolean;
  readonly run: Run;
  readonly result: RunResult;
}

/** Judges a trial. `today` is the window at the scenario's own load. */
export function probeOf(trial: Trial, today: Trial): Probe {
  const { factor, isFullRun, run, result } = trial;
  const { metrics } = result;
  const { scenario } = run;
  const overload = isFullRun ? null : overloadOf(run, result);
  const failed = checksOf(trial).flatMap(({ result: outcome }, i) => {
    if (outcome === null || outcome.holds) return [];
    const isLimit = factor > 1 && today.result.slo![i]!.holds;
    return isLimit || !isBudgetOrFloor(scenario.slo[i]!) ? [outcome] : [];
  });
  const { rate, sessions } = isFullRun ? peakLoad(scenario) : loadAt(scenario, scenario.warmup);
  const ofClosedLoops = [...scenario.workload.clients.values()]
    .filter((group) => group.rate === null)
    .reduce((sum, group) => sum + loadOfSessions(group, result), 0);
  return {
    factor,
    load: rate + ofClosedLoops,
    throughput: read(metrics).amount('throughput.tps'),
    sessions,
    latency: { p50: metrics['latency.p50'] ?? null, p99: metrics['latency.p99'] ?? null },
    passes: overload === null && failed.length === 0,
    overload,
    failed,
    resources: utilizations(run, result),
    bottleneck: bottleneck(run, result),
    diskDemand: result.writeBack ? Math.max(...result.writeBack.map(({ demand }) => demand)) : null,
    isFullRun,
    measuredSeconds: toSeconds(scenario.duration - scenario.warmup),
  };
}

/** Returns each `slo` check with its result, if the trial can judge it. */
export function checksOf({ run, result, isFullRun }: Trial): CheckAtCapacity[] {
  return run.scenario.slo.map((check, i) => {
    const { text } = check;
    const scope = scopeOf(check);
    if (isFullRun) return { text, result: result.slo![i]!, needs: null };
    if (scope !== 'window') return { text, result: null, needs: scope };
    const outcome = result.slo![i]!;
    if (hasNoSamples(outcome)) return { text, result: null, needs: 'samples' };
    return { text, result: outcome, needs: null };
  });
}

/** Whether the group's sessions start transactions on a timetable, and `scaleLoad` changes it. */
export function isPaced({ every, count }: ClientGroup): boolean {
  return every !== null && count > 1;
}

function loadOfSessions(group: ClientGroup, { metrics }: RunResult): number {
  const completed = read(metrics).amount(`clients.${group.name}.throughput.tps`);
  return isPaced(group) && completed > 0 ? group.count / toSeconds(group.every!) : completed;
}

function hasNoSamples({ left, right }: ComparisonResult): boolean {
  return left === null || right === null;
}

/**
 * Whether a check is on cost or throughput. Less load does not repair such a check, so it limits
 * only loads above today's, and only if it passes today.
 */
function isBudgetOrFloor(check: Comparison): boolean {
  return metricsOf(check).some(({ name }) => /^cost\.|(^|\.)throughput\.\w+$/.test(name));
}
