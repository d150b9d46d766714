/** Gathers the evidence about one scenario, for any study. `verdict.ts` draws the conclusion. */

import { isOnOwnMachines } from '../../components/wiring/own-prices.ts';
import { read } from '../../measure/reading.ts';
import { type Requirement, requirementsOf } from '../../run/requirements.ts';
import { lastingGaps } from '../../scenario/lint/gaps.ts';
import type { Run } from '../../scenario/variants.ts';
import type { Simulator } from '../simulator.ts';
import { withGaps } from '../verdicts/gaps.ts';
import { isSteady, type Judgement, judge } from '../verdicts/judge.ts';
import { type FailureRuns, runFailures, withoutFailures } from './failures.ts';
import { listClientGroups, listMachines } from './figures.ts';
import { confirmLoad, judgeLoad, type LoadRuns, screenLoad } from './load.ts';
import { devicesIn } from './margin.ts';
import type { ReviewOptions } from './options.ts';
import { type FaultRuns, runOwnFaults, withOwnFaults } from './own-faults.ts';
import type { Review } from './result.ts';
import { screen } from './screen.ts';
import { withPeaks } from './survivors.ts';

/** The simulations behind a review. They never enter JSON. */
export interface Runs extends LoadRuns {
  /** Null unless a confirmation has run the scenario's own faults. */
  readonly faults: FaultRuns | null;
}

const SKIPPED = 'it needs runs of failures, which --no-availability skips';
const NOT_WORKING = 'no failure was run, since no transaction completes even without one';

/**
 * Reviews a scenario. `earlier` has the runs of a review of the same scenario with the same seed
 * and known workload; they are not repeated. If that was a confirmation, only the recovery can be
 * added to it. Throws `CannotStudy`.
 */
export async function review(
  run: Run,
  options: ReviewOptions,
  simulator: Simulator,
  earlier?: Runs,
): Promise<{ review: Review; runs: Runs }> {
  const runs = await runsFor(run, options, simulator, earlier);
  const { scenario } = run;
  const { depth, faults } = runs;
  const requirements = requirementsOf(scenario);
  const ofRecovery = requirements.filter(({ needs }) => needs !== 'faults' || faults === null);
  const failures = await recoveryOf(run, ofRecovery, runs, options, simulator);

  const judgeOne = (each: Requirement): Judgement => {
    if (each.needs === 'window' && isSteady(each.check)) return judgeLoad(each, runs);
    if (depth === 'screen') return judge(each, {});
    if (each.needs === 'window' || each.needs === 'duration') return judgeLoad(each, runs);
    if (ofRecovery.includes(each)) return failures.judge(each);
    return faults?.checks.find(({ text }) => text === each.text) ?? judge(each, {});
  };
  const hasEveryJob = runs.everyJob.open.length === 0;
  const simulated = requirements.map((each) =>
    withOwnFaults(judgeOne(each), faults, each.needs === 'duration' && hasEveryJob),
  );
  const checks = [
    ...withGaps(simulated, requirements, lastingGaps(scenario), runs.loaded),
    ...(faults?.violations ?? []),
  ];
  const { bill, metrics } = runs.billed.result;
  const found: Review = {
    depth,
    monthly: read(metrics).value('cost.monthly'),
    bill,
    overload: runs.overload,
    saturations: runs.saturations,
    resources: devicesIn(runs.windows),
    machines: listMachines(scenario, runs),
    groups: listClientGroups(scenario, runs, checks),
    recovery: failures.figures,
    recoveryWarnings: failures.warnings,
    checks,
    close: [...runs.close, ...(faults?.close ?? [])],
  };
  return { review: found, runs };
}

async function runsFor(
  run: Run,
  options: ReviewOptions,
  simulator: Simulator,
  earlier: Runs | undefined,
): Promise<Runs> {
  if (earlier?.depth === 'confirm' || earlier?.depth === options.depth) return earlier;
  const baseline = earlier?.everyJob.baseline ?? (await screen(run, simulator, options));
  if (options.depth === 'screen')
    return { ...(await screenLoad(baseline, simulator)), faults: null };
  const load = await confirmLoad(baseline, simulator, options, earlier);
  return { ...load, faults: await runOwnFaults(run, simulator, options) };
}

async function recoveryOf(
  { values }: Run,
  requirements: readonly Requirement[],
  runs: Runs,
  { recovery, defaultLimit = null, onRecovery }: ReviewOptions,
  simulator: Simulator,
): Promise<FailureRuns> {
  if (!recovery || runs.depth === 'screen') return withoutFailures(SKIPPED);
  onRecovery?.();
  if (!runs.loaded.some(({ result }) => read(result.metrics).exceeds('latency.count')))
    return withoutFailures(NOT_WORKING);
  const question = { requirements, lacksSpare: isOnOwnMachines(values) };
  const failures = await runFailures(runs.given, question, simulator);
  return withPeaks(failures, runs, simulator, defaultLimit);
}
