/** Judges one simulation of a capacity search. */

import { SECOND, toSeconds } from '../../kernel/time.ts';
import { read } from '../../measure/reading.ts';
import type { ComparisonResult, RunResult } from '../../measure/result.ts';
import type { Gap } from '../../measure/uncertainty/gaps.ts';
import { scopeOf } from '../../run/check-scope.ts';
import type { StopRule } from '../../run/experiment/options.ts';
import { requirementOf, requirementsOf } from '../../run/requirements.ts';
import { checkedMetrics } from '../../scenario/checks/concerns.ts';
import type { Comparison } from '../../scenario/checks/expression.ts';
import { loadAt } from '../../scenario/offered-load.ts';
import type { ClientGroup } from '../../scenario/workload-model.ts';
import { findSlowBackupLink } from '../review/backup-links.ts';
import { overloadOfWhole } from '../review/load.ts';
import type { AddedRun } from '../review/options.ts';
import type { Sample } from '../simulator.ts';
import { withGaps } from '../verdicts/gaps.ts';
import { type Evidence, type Judgement, judge, missedOf } from '../verdicts/judge.ts';
import { marginOf } from '../verdicts/noise.ts';
import { overloadOf } from '../verdicts/overload.ts';
import { bottleneck, utilizations } from '../verdicts/utilization.ts';
import type { Clock } from './clocks.ts';
import type { CheckAtCapacity, Probe } from './result.ts';

/** A simulated run at `factor` times the scenario's load. */
export interface Trial extends Sample, Pick<Clock, 'movedBy'> {
  readonly factor: number;
  /**
   * `window`: a short run at a peak; `steady`: a longer one in the steady state; `whole`: the
   * scenario as written; `full`: the same, where the checks on faults limit the load too.
   */
  readonly kind: 'window' | 'steady' | 'whole' | 'full';
  /** The second of the scenario whose load is reported; null if the load is constant. */
  readonly peakAt: number | null;
  /** Set if a review has made it. The search repeats the runs of this origin if it fails. */
  readonly origin?: Origin;
}

export type Origin = Pick<AddedRun, 'stage' | 'position'>;

export interface Judged extends Probe {
  readonly trial: Trial;
}

/** Returns when a trial may end early. One at today's load never does, as its figures are shown. */
export function stopRuleOf(trial: Pick<Trial, 'factor' | 'kind'>): StopRule | undefined {
  return trial.factor === 1 ? undefined : { missesBy: 1, failsOnError: !isWhole(trial) };
}

/** Judges a trial. `today` is the window at the scenario's own load. */
export function judgeTrial(trial: Trial, today: Trial = trial): Judged {
  const { factor, kind, peakAt, run, result, movedBy = 0 } = trial;
  const { metrics } = result;
  const { scenario } = run;
  const isFullRun = isWhole(trial);
  const resources = utilizations(run, result);
  const overload = overloadIn(trial);
  const failed = scenario.slo.flatMap((check) => {
    // A budget or floor limits only loads above today's, and only if it passes today.
    const isLimit = () =>
      factor > 1 &&
      !trial.isStopped &&
      judge(requirementOf(check), evidenceOf([today], true)).holds;
    const missed = missedOf([judge(requirementOf(check), evidenceOf([trial]))]);
    return missed.length > 0 && (!isBudgetOrFloor(check) || isLimit()) ? missed : [];
  });
  const at = isFullRun && peakAt !== null ? Math.round(peakAt * SECOND) - movedBy : scenario.warmup;
  const { rate, sessions } = loadAt(scenario, at);
  const ofClosedLoops = [...scenario.workload.clients.values()]
    .filter((group) => group.rate === null)
    .reduce((sum, group) => sum + loadOfSessions(group, result), 0);
  return {
    trial,
    factor,
    load: rate + ofClosedLoops,
    throughput: read(metrics).amount('throughput.tps'),
    sessions,
    latency: { p50: metrics['latency.p50'] ?? null, p99: metrics['latency.p99'] ?? null },
    passes: !trial.isStopped && overload === null && failed.length === 0,
    overload,
    failed,
    resources,
    bottleneck: bottleneck(run, result),
    diskDemand: result.writeBack ? Math.max(...result.writeBack.map(({ demand }) => demand)) : null,
    isFullRun,
    isSteady: kind === 'steady',
    ...(trial.isStopped && { isStopped: true }),
    seed: result.seed,
    peakAt,
    measuredSeconds: toSeconds(scenario.duration - scenario.warmup),
  };
}

function overloadIn(trial: Trial): string | null {
  const { run, result, peakAt } = trial;
  // Backups that fall behind at a peak catch up afterwards.
  const hasMeanLoad = isWhole(trial) ? trial.movedBy === undefined : peakAt === null;
  const ofBackups = hasMeanLoad && !trial.isStopped ? findSlowBackupLink(trial) : null;
  if (!isWhole(trial)) return errorsIn(result) ?? overloadOf(trial) ?? ofBackups;
  return run.scenario.faults.length > 0 ? null : (overloadOfWhole(trial) ?? ofBackups);
}

/** A capacity is a load at which no transaction fails, whatever the cause. */
function errorsIn({ metrics }: RunResult): string | null {
  if (!read(metrics).exceeds('errors')) return null;
  const [commonest] = read(metrics).ranked('errors.<sqlstate>');
  return `errors occur${commonest ? ` (SQLSTATE ${commonest.subject})` : ''}`;
}

/**
 * Returns each requirement with its worst result in the trials that can judge it. One that holds
 * there is undecided if it is among `open`. Where the trials lack the work of a small client group,
 * its verdict is that of `reviewed`.
 */
export function checksIn(
  trials: readonly Trial[],
  gaps: readonly Gap[],
  open: readonly Judgement[],
  reviewed: readonly Judgement[] = [],
): CheckAtCapacity[] {
  const requirements = requirementsOf(trials[0]!.run.scenario);
  const judged = requirements.map((requirement) => {
    const own = judge(requirement, evidenceOf(trials));
    const other = reviewed.find(({ text }) => text === own.text);
    if (other === undefined || requirement.needs !== 'window') return own;
    const isUnmeasured = other.lacks === 'samples' && !trials.some(isWhole);
    return own.lacks === 'work' || isUnmeasured ? other : own;
  });
  return withGaps(judged, requirements, gaps, trials).map(({ lacks = null, ...result }) => {
    const { text } = result;
    const left = result.holds ? open.find((each) => each.text === text) : undefined;
    if (left) return { text, result: null, needs: 'duration', reason: left.reason };
    const reason = lacks === 'gap' && { reason: result.reason };
    return { text, result: lacks === null ? result : null, needs: lacks, ...reason };
  });
}

/** Returns the results of the checks that a trial can judge and that less load would repair. */
export function limitingResults(trial: Trial): ComparisonResult[] {
  return trial.run.scenario.slo
    .filter((check) => !isBudgetOrFloor(check))
    .map((check) => judge(requirementOf(check), evidenceOf([trial])))
    .filter(({ undecided }) => !undecided);
}

/** Returns the margin of the limiting check that is nearest to its limit; null if none has one. */
export function leastMargin(trial: Trial): number | null {
  const margins = limitingResults(trial).flatMap((each) => marginOf(each) ?? []);
  return margins.length > 0 ? Math.min(...margins) : null;
}

/** With `isWindowWhole`, the totals of a window stand for those of the whole scenario. */
function evidenceOf(trials: readonly Trial[], isWindowWhole = false): Evidence {
  // The totals at the time of another job are not the scenario's own.
  const own = trials.filter(({ movedBy }) => movedBy === undefined || trials.length === 1);
  const whole = own.find((each) => isWindowWhole || isWhole(each));
  const faulted = trials.find(({ kind }) => kind === 'full');
  return { peaks: trials.filter((each) => each !== whole), whole, faulted };
}

function isWhole({ kind }: Pick<Trial, 'kind'>): boolean {
  return kind === 'whole' || kind === 'full';
}

/** Whether the group's sessions start transactions on a timetable, and `scaleLoad` changes it. */
export function isPaced({ every, count }: ClientGroup): boolean {
  return every !== null && count > 1;
}

function loadOfSessions(group: ClientGroup, { metrics }: RunResult): number {
  const completed = read(metrics).amount(`clients.${group.name}.throughput.tps`);
  return isPaced(group) && completed > 0 ? group.count / toSeconds(group.every!) : completed;
}

/**
 * Whether a check is on cost or throughput, or asks for at least some total. Less load does not
 * repair such a check.
 */
export function isBudgetOrFloor(check: Comparison): boolean {
  const { left, operator, right } = check;
  const bound = operator.startsWith('>') ? right : operator.startsWith('<') ? left : null;
  if (bound?.kind === 'number' && scopeOf(check) === 'duration') return true;
  return checkedMetrics(check).some(
    ({ concern, better }) =>
      concern === 'cost' || (concern === 'throughput' && better === 'higher'),
  );
}
