/** Gathers the evidence about one scenario, for any study. `verdict.ts` draws the conclusion. */

import { isOnOwnMachines } from '../../components/wiring/own-prices.ts';
import { read } from '../../measure/reading.ts';
import { type Requirement, requirementsOf } from '../../run/requirements.ts';
import { lastingGaps } from '../../scenario/lint/gaps.ts';
import type { Run } from '../../scenario/variants.ts';
import { deriveOrThrow } from '../experiments/executor.ts';
import { availabilityOf } from '../failover/availability.ts';
import { spendCredits } from '../shortcuts/start.ts';
import type { Simulator } from '../simulator.ts';
import { edited } from '../values.ts';
import type { Drilled } from '../verdicts/failures.ts';
import { invariantsOpenIn, withGaps } from '../verdicts/gaps.ts';
import { isSteady, type Judgement, judge, withKeys } from '../verdicts/judge.ts';
import { withLostHost } from '../verdicts/survival.ts';
import { withBriefRecovery } from './faults/brief-recovery.ts';
import { type FaultRuns, runOwnFaults, withOwnFaults } from './faults/own-faults.ts';
import { listClientGroups, listMachines } from './figures.ts';
import { crashesIn, judgeImplied, violationsIn } from './implied.ts';
import { confirmLoad, judgeLoad, screenLoad } from './load.ts';
import { devicesIn } from './margin.ts';
import type { ReviewOptions } from './options.ts';
import { type FailureRuns, runFailures, withoutFailures } from './recovery/failures.ts';
import { type LoadAndSurvivors, runWorstSurvivors } from './recovery/surviving-run.ts';
import { withPeaks } from './recovery/survivors.ts';
import type { Review } from './result.ts';
import { screen } from './screen.ts';

/** The simulations behind a review. They never enter JSON. */
export interface Runs extends LoadAndSurvivors {
  /** The scenario's own faults, or the standard failure of a brief recovery; null if none ran. */
  readonly faults: FaultRuns | null;
  /** The short drill of a brief recovery. */
  readonly drilled?: Drilled | undefined;
}

const SKIPPED = 'it needs runs of failures, which were left out; `pgherd drill` makes them';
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
  const own = await runsFor(run, options, simulator, earlier);
  const runs = options.briefRecovery ? await withBriefRecovery(run, own, options, simulator) : own;
  const { scenario } = run;
  const { depth, faults, drilled, whole } = runs;
  const requirements = requirementsOf(scenario);
  const ofRecovery = requirements.filter(({ needs }) => needs !== 'faults' || faults === null);
  const failures = await recoveryOf(run, ofRecovery, runs, options, simulator);

  const judgeOne = (each: Requirement): Judgement => {
    if (each.needs === 'window' && isSteady(each.check)) return judgeLoad(each, runs);
    if (each.needs === 'year' && drilled) return judge(each, { drilled });
    if (!ofRecovery.includes(each)) {
      const faulted = faults?.checks.find(({ text }) => text === each.text) ?? judge(each, {});
      return failures.reviewed ? withLostHost(faulted, each, failures.reviewed) : faulted;
    }
    if (depth === 'screen') return judge(each, {});
    if (each.needs === 'window' || each.needs === 'duration') return judgeLoad(each, runs);
    return failures.judge(each);
  };
  const hasEveryJob = runs.everyJob.open.length === 0;
  const simulated = requirements.map((each) =>
    withOwnFaults(judgeOne(each), faults, each.needs === 'duration' && hasEveryJob),
  );
  const all = [...runs.loaded, ...(whole ? [whole] : []), ...(faults?.samples ?? [])];
  const unstated = [
    ...all.flatMap(invariantsOpenIn),
    ...[...runs.loaded, ...runs.forLimits, ...runs.wholes].flatMap(crashesIn),
    ...runs.jobs.crashes,
    ...(whole ? violationsIn(whole) : []),
    ...(faults?.violations ?? []),
  ].filter(({ text }) => simulated.every((each) => each.text !== text));
  const gaps = [...lastingGaps(scenario), ...runs.billGaps];
  const checks = [
    ...withKeys(withGaps(simulated, requirements, gaps, all), requirements),
    ...new Map(unstated.map((each) => [each.text, each])).values(),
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
    recovery: { ...failures.figures, ...(drilled && { availability: availabilityOf(drilled) }) },
    recoveryWarnings: failures.warnings,
    checks,
    implied: judgeImplied(runs.windows, options.known?.implied),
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
    return { ...(await screenLoad(baseline, simulator, options.meanShare)), faults: null };
  const whole = options.whole ? await withOwnStart(run, baseline.run, simulator) : undefined;
  const load = await confirmLoad(baseline, simulator, options, earlier, whole);
  const { losses } = options;
  const survivors = losses ? await runWorstSurvivors(losses, load, simulator, options) : null;
  // At a limit, the whole run has had the faults.
  const faults = options.atLimit ? null : await runOwnFaults(run, simulator, options);
  return { ...load, survivors, faults };
}

/** Returns `bare` without credits, and with the invariants of `given` unless faults test them. */
function withOwnStart({ scenario, values }: Run, bare: Run, simulator: Simulator): Promise<Run> {
  const { invariants } = values;
  const kept = invariants !== undefined && scenario.faults.length === 0 && { invariants };
  return deriveOrThrow(simulator, bare, { ...edited(bare, spendCredits), ...kept });
}

async function recoveryOf(
  { values }: Run,
  requirements: readonly Requirement[],
  runs: Runs,
  options: ReviewOptions,
  simulator: Simulator,
): Promise<FailureRuns> {
  if (!options.recovery || runs.depth === 'screen') return withoutFailures(SKIPPED);
  options.onRecovery?.();
  if (!runs.loaded.some(({ result }) => read(result.metrics).exceeds('latency.count')))
    return withoutFailures(NOT_WORKING);
  const question = { requirements, lacksSpare: isOnOwnMachines(values) };
  const failures = await runFailures(runs.given, question, simulator);
  return withPeaks(failures, runs, simulator, options);
}
