/** Evaluates the requirements in each kind of run. */

import { formatPercent } from '../../kernel/format.ts';
import { read } from '../../measure/reading.ts';
import type { ComparisonResult, RunResult } from '../../measure/result.ts';
import { type Comparison, evaluate, metricsOf } from '../../scenario/checks/expression.ts';
import type { Run } from '../../scenario/variants.ts';
import { diskDemand } from '../utilization.ts';
import type { Plan } from './plan.ts';
import { isAboutFailure, isSteady, SUSTAINED } from './requirements.ts';
import type { LoadFigures } from './result.ts';
import { unsustained } from './sustained.ts';

function sloWhere(plan: Plan, result: RunResult, keep: (check: Comparison) => boolean) {
  return (result.slo ?? []).filter((_, index) => keep(plan.screening.scenario.slo[index]!));
}

/** A disk's figure includes the write-back that the run ended too early to see. */
function highest(result: RunResult, resource: 'cpu' | 'disk'): number {
  const shares = read(result.metrics)
    .all(`servers.<server>.${resource}.utilization`)
    .map(({ subject, value }) => (resource === 'disk' ? diskDemand(result, subject) : value));
  return Math.max(0, ...shares);
}

export function loadFigures(result: RunResult): LoadFigures {
  const { metrics } = result;
  return {
    monthly: metrics['cost.monthly'] ?? null,
    tps: metrics['throughput.tps'] ?? null,
    latencyP99: metrics['latency.p99'] ?? null,
    cpu: highest(result, 'cpu'),
    disk: highest(result, 'disk'),
  };
}

/** Checks that a run at a constant load and without faults could go on. Errors are judged apart. */
export function sustainedResult(run: Run, result: RunResult): ComparisonResult {
  const why = unsustained(run, result);
  const holds = why === null;
  const reason = why ?? 'no backlog or lag grows';
  return { text: SUSTAINED, left: holds ? 0 : 1, right: 0, holds, reason };
}

/** Evaluates the implied requirements and `size.max_utilization` in a screening run. */
export function impliedResults(plan: Plan, run: Run, result: RunResult): ComparisonResult[] {
  const checks = plan.implied.map((check): ComparisonResult => {
    const { text, left, right, holds } = evaluate(check, (name) => result.metrics[name]);
    return { text, left, right, holds };
  });
  checks.push(sustainedResult(run, result));
  const limit = plan.section?.max_utilization;
  if (limit === undefined) return checks;
  const left = Math.max(highest(result, 'cpu'), highest(result, 'disk'));
  const holds = left <= limit;
  const text = `utilization <= ${formatPercent(limit, 1)}`;
  return [
    ...checks,
    { text, left, right: limit, holds, reason: `observed ${formatPercent(left, 1)}` },
  ];
}

/** Evaluates the checks that a screening run can judge and has observations for. */
export function screeningResults(plan: Plan, result: RunResult): ComparisonResult[] {
  return sloWhere(plan, result, isSteady).filter(
    (each) => each.left !== null && each.right !== null,
  );
}

export function failureResults(plan: Plan, result: RunResult): ComparisonResult[] {
  return sloWhere(plan, result, isAboutFailure);
}

/** Whether the check is the assumed latency limit, which is not meant to hold during faults. */
function isAssumed({ requirements }: Plan, check: Comparison): boolean {
  return requirements.some(({ text, origin }) => origin === 'default' && text === check.text);
}

/** Whether only the screening run shows that the checks hold at the peak load, without faults. */
export function isScreeningFinal(plan: Plan): boolean {
  const hasAssumed = plan.requirements.some(({ origin }) => origin === 'default');
  return plan.isVarying || (plan.hasFaults && hasAssumed);
}

/** An outage that the end of the run cuts short proves nothing about a limit on its length. */
function unfinishedOutages({ screening }: Plan, { metrics }: RunResult): string[] {
  const limited = screening.scenario.slo.flatMap((check) => metricsOf(check));
  const names = new Set(limited.map(({ name }) => `${name}.ongoing`));
  return [...names].filter((name) => read(metrics).exceeds(name));
}

/** Evaluates `slo` and the invariants. Loss and downtime count only if the run has faults. */
export function confirmationResults(plan: Plan, result: RunResult): ComparisonResult[] {
  const violated = (text: string, reason: string): ComparisonResult => {
    return { text, left: null, right: null, holds: false, reason };
  };
  const crashes = plan.hasFaults
    ? []
    : read(result.metrics).ranked('servers.<server>.{oom_kills,panics}');
  return [
    ...sloWhere(plan, result, (check) =>
      plan.hasFaults ? !isAssumed(plan, check) : !isAboutFailure(check),
    ),
    ...result.invariants.flatMap(({ name, verdict, why = 'violated' }) =>
      verdict === 'broken' ? [violated(name, why)] : [],
    ),
    ...(plan.hasFaults ? unfinishedOutages(plan, result) : []).map((name) =>
      violated(`${name} == 0`, 'the outage had not ended when the run did'),
    ),
    ...crashes.map(({ name, value }) => violated(`${name} == 0`, `observed ${value}`)),
  ];
}

export function missedOf(checks: readonly ComparisonResult[]): ComparisonResult[] {
  return checks.filter(({ holds }) => !holds);
}
