/** Judges the requirements of a search in each kind of run. */

import { formatPercent } from '../../kernel/format.ts';
import { highestOf, read } from '../../measure/reading.ts';
import type { RunResult } from '../../measure/result.ts';
import { requirementOf } from '../../run/requirements.ts';
import { isAbout } from '../../scenario/checks/concerns.ts';
import type { Comparison } from '../../scenario/checks/expression.ts';
import { isOpenLoop } from '../review/implied.ts';
import type { Sample } from '../simulator.ts';
import {
  type Evidence,
  isAboutFailure,
  isFloor,
  isSteady,
  type Judgement,
  judge,
} from '../verdicts/judge.ts';
import { droppedLoadOf, unsustained } from '../verdicts/overload.ts';
import { diskDemand } from '../verdicts/utilization.ts';
import type { LoadFigures } from './choice.ts';
import { SUSTAINED } from './implied.ts';
import type { Plan } from './plan.ts';

function judgeAll(checks: readonly Comparison[], evidence: Evidence): Judgement[] {
  return checks.map((check) => judge(requirementOf(check), evidence));
}

/** A disk's figure includes the write-back that the run ended too early to see. */
function highest(samples: readonly Sample[], resource: 'cpu' | 'disk'): number {
  const shares = samples.flatMap(({ result }) =>
    read(result.metrics)
      .all(`servers.<server>.${resource}.utilization`)
      .map(({ subject, value }) => (resource === 'disk' ? diskDemand(result, subject) : value)),
  );
  return Math.max(0, ...shares);
}

/** Returns the bill and the throughput of the first run, and the highest other figures of all. */
export function loadFigures(samples: readonly Sample[]): LoadFigures {
  const first = read(samples[0]!.result.metrics);
  return {
    monthly: first.value('cost.monthly'),
    tps: first.value('throughput.tps'),
    latencyP99: highestOf(samples.flatMap(({ result }) => read(result.metrics).all('latency.p99'))),
    cpu: highest(samples, 'cpu'),
    disk: highest(samples, 'disk'),
  };
}

/** Checks that runs at a constant load and without faults could go on. */
function sustainedResult(samples: readonly Sample[]): Judgement {
  const [why] = samples.flatMap((each) => unsustained(each) ?? []);
  const holds = why === undefined;
  const reason = why ?? 'no backlog or lag grows';
  return { text: SUSTAINED, left: holds ? 0 : 1, right: 0, holds, reason };
}

/** Judges the implied checks that `keep` selects, each in the screening run of its peak. */
function impliedWhere(plan: Plan, samples: readonly Sample[], keep = (_: Comparison) => true) {
  // An implied limit on errors is a total over the window.
  const checks = samples.flatMap((whole, i) =>
    judgeAll(plan.peaks[i]!.implied.filter(keep), { whole }),
  );
  return [...checks, sustainedResult(samples)];
}

function utilizationResult(name: string, left: number, limit: number): Judgement {
  const text = `${name} <= ${formatPercent(limit, 1)}`;
  const reason = `observed ${formatPercent(left, 1)}`;
  return { text, left, right: limit, holds: left <= limit, reason };
}

/** Judges the implied requirements and `size.max_utilization` in the screening runs. */
export function impliedResults(plan: Plan, samples: readonly Sample[]): Judgement[] {
  const limit = plan.section?.max_utilization;
  const busiest = Math.max(highest(samples, 'cpu'), highest(samples, 'disk'));
  return [
    ...impliedWhere(plan, samples),
    ...(limit === undefined ? [] : [utilizationResult('utilization', busiest, limit)]),
  ];
}

/** Returns the checks that runs at the peaks can decide. */
export function screeningResults({ slo }: Plan, peaks: readonly Sample[]): Judgement[] {
  return judgeAll(slo.filter(isSteady), { peaks }).filter(({ undecided }) => !undecided);
}

/**
 * Judges screening runs under worse conditions. Closed loops fill any disk, and
 * have the model's error in their implied throughput.
 */
export function marginResults(plan: Plan, samples: readonly Sample[]): Judgement[] {
  const isOpen = isOpenLoop(plan.peaks[0]!.frozen.scenario);
  const { cpu, disk, isStated } = plan.margin;
  return [
    ...screeningResults(plan, samples),
    ...impliedWhere(plan, samples, (check) => isOpen || !isFloor(check)),
    ...(isStated ? [utilizationResult('CPU utilization', highest(samples, 'cpu'), cpu)] : []),
    ...(isOpen || isStated
      ? [utilizationResult('disk utilization', highest(samples, 'disk'), disk)]
      : []),
  ];
}

export function failureResults({ slo }: Plan, faulted: Sample): Judgement[] {
  return judgeAll(slo.filter(isAboutFailure), { faulted });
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

/** Judges the runs of a checkpoint cycle, which have no faults. */
export function cycleResults(plan: Plan, samples: readonly Sample[]): Judgement[] {
  return [
    ...screeningResults(plan, samples),
    ...samples.flatMap(({ result }) => crashesIn(result)),
    sustainedResult(samples),
  ];
}

/**
 * Judges `slo` and the invariants in a run of the whole scenario. Loss and downtime count only if
 * it has faults. An undecided check has its result from the `screened` runs.
 */
export function wholeResults(plan: Plan, whole: Sample, screened: readonly Sample[]): Judgement[] {
  const { result } = whole;
  const known = screeningResults(plan, screened);
  const applies = (check: Comparison) =>
    plan.hasFaults ? !isAssumed(plan, check) : !isAboutFailure(check);
  // A run that was stopped for its latency has not reached its totals.
  if (whole.isStopped)
    return judgeAll(
      plan.slo.filter((check) => isAbout(check, 'latency')),
      { whole },
    );
  const dropped = plan.isVarying && !plan.hasFaults && droppedLoadOf(whole.run, result.metrics);
  return [
    ...judgeAll(plan.slo.filter(applies), { whole, faulted: whole }).map(
      (check) => (check.undecided && known.find(({ text }) => text === check.text)) || check,
    ),
    ...result.invariants.flatMap(({ name, verdict, why = 'violated' }) =>
      verdict === 'broken' ? [violated(name, why)] : [],
    ),
    ...(plan.hasFaults ? [] : crashesIn(result)),
    ...(plan.hasFaults || plan.isVarying ? [] : [sustainedResult([whole])]),
    ...(dropped ? [droppedResult(dropped)] : []),
  ];
}

/** Returns the last `known` result of each check, and judges the rest of `slo` in `peaks`. */
export function withObserved(
  { slo }: Plan,
  peaks: readonly Sample[],
  known: readonly Judgement[],
): Judgement[] {
  const all = [...judgeAll(slo, { peaks }), ...known];
  return [...new Map(all.map((check) => [check.text, check])).values()];
}

export function droppedResult(reason: string): Judgement {
  return { text: SUSTAINED, left: 1, right: 0, holds: false, reason };
}

function crashesIn({ metrics }: RunResult): Judgement[] {
  return read(metrics)
    .ranked('servers.<server>.{oom_kills,panics}')
    .map(({ name, value }) => violated(`${name} == 0`, `observed ${value}`));
}

function violated(text: string, reason: string): Judgement {
  return { text, left: null, right: null, holds: false, reason };
}
