/**
 * Confirms screened candidates. Each runs a checkpoint cycle at every peak with another seed. The
 * whole scenario and further seeds run only where they could change the verdict or the bill.
 */

import { toSeconds } from '../../kernel/time.ts';
import { read } from '../../measure/reading.ts';
import { CONFIRMATION_WORK, coverageOf, steadyRun } from '../baseline/confirmation.ts';
import { prepare } from '../experiments/executor.ts';
import { jobsText, runWithJobs, wholeLoadOf } from '../review/jobs.ts';
import { hasScheduledEvents } from '../shortcuts/held-peak.ts';
import { CannotStudy, type Derived, type Sample } from '../simulator.ts';
import { acrossSeeds, isLeftOpen, isSteady, missedOf, undecidedOf } from '../verdicts/judge.ts';
import { isWithinNoise, otherSeeds } from '../verdicts/noise.ts';
import {
  byCheck,
  type Checks,
  isClose,
  missedByMost,
  type Series,
  withSeeds,
} from '../verdicts/seeds.ts';
import { judgeAvailability } from './availability.ts';
import { type Candidate, decide, fail } from './candidate.ts';
import {
  cycleResults,
  droppedResult,
  screeningResults,
  wholeResults,
  withObserved,
} from './checks.ts';
import { eventsBehind } from './common/deciding-events.ts';
import { hasNoticeableUsage } from './costs.ts';
import type { Evaluator } from './evaluator.ts';
import { deriveChoice, type Plan } from './plan.ts';

/** A cycle may cost this many screening runs, or `LEAST_WORK` CPU seconds if that is more. */
const CYCLE_FACTOR = 2;
const LEAST_WORK = 0.5;

/** Gives the undecided ones of `candidates` their remaining runs, and decides about each. */
export async function confirm(
  evaluator: Evaluator,
  candidates: readonly Candidate[],
): Promise<void> {
  const { plan } = evaluator;
  const open = () => candidates.filter(({ status }) => status === null);
  const [second] = otherSeeds(plan.seed);
  const again =
    (runs: readonly Sample[], judge: (samples: readonly Sample[]) => Checks) =>
    async (seed: number) =>
      judge(
        await evaluator.simulate(
          'trying other seeds',
          runs.map(({ run }) => run),
          seed,
        ),
      );
  await judgeAvailability(evaluator, open());
  if (plan.hasFaults || evaluator.needsFailure) await evaluator.runFailures(open());
  const cycles = await evaluator.runEach(
    'confirming',
    open(),
    (each) => cyclesOf(plan, each),
    second,
  );
  const series = new Map<Candidate, Series[]>();
  for (const [candidate, runs] of cycles) {
    const judge = (each: readonly Sample[]) => cycleResults(plan, each);
    // A check that also missed in screening has missed with two seeds.
    const before = missedOf(screeningResults(plan, candidate.screened!)).map(({ text }) => text);
    const isSettled = missedOf(judge(runs)).some(({ text }) => before.includes(text));
    const own = isSettled
      ? { seeds: [second!], checks: [judge(runs)] }
      : await withSeeds(plan, second!, judge(runs), again(runs, judge));
    series.set(candidate, [own]);
    candidate.confirmed ??= runs;
    fail(candidate, missedByMost(own), eventsBehind(isSettled ? candidate.screened! : runs));
  }
  const needed = open().filter((each) => !plan.hasFaults && needsWhole(plan, each, series));
  const wholes = await evaluator.runEach(
    'running the whole scenario',
    needed,
    async ({ choice }) => [await deriveChoice(plan, plan.whole, choice)],
  );
  for (const [candidate, runs] of wholes) {
    candidate.confirmed = runs;
    failWhole(plan, candidate, wholeResults(plan, runs[0]!, candidate.screened!), 1);
  }
  for (const each of open()) series.get(each)?.push(...(await lighterWhole(evaluator, each)));
  for (const candidate of open()) {
    const { confirmed, screened, failure } = candidate;
    const own = series.get(candidate)!;
    if (wholes.has(candidate)) {
      const judge = ([whole]: readonly Sample[]) => wholeResults(plan, whole!, screened!);
      own.push(await withSeeds(plan, plan.seed, judge(confirmed!), again(confirmed!, judge)));
    }
    if (plan.hasFaults || evaluator.needsFailure) {
      const repeat = async (seed: number) =>
        evaluator.judgeFailure(
          candidate,
          await evaluator.failureOf(candidate, seed, plan.simulator),
        );
      own.push(
        await withSeeds(plan, plan.seed, evaluator.judgeFailure(candidate, failure!), repeat, true),
      );
    }
    conclude(evaluator, candidate, own, cycles.get(candidate)!);
  }
}

/** Runs a scenario with jobs at a lighter load, if it is too long to run at its own. */
async function lighterWhole(
  { plan, announce }: Evaluator,
  candidate: Candidate,
): Promise<Series[]> {
  const load = plan.isShortened ? wholeLoadOf(plan.baseline) : null;
  if (load === null) return [];
  const derived = await deriveChoice(plan, plan.whole, candidate.choice);
  if (!derived.ok) throw new CannotStudy(derived.problems);
  announce('running the whole scenario');
  const { unmet, dropped } = await runWithJobs(
    plan.simulator,
    derived.run,
    load,
    plan.seed,
    candidate.confirmed ?? [],
  );
  failWhole(plan, candidate, [...unmet, ...(dropped ? [droppedResult(dropped)] : [])], load);
  return [{ seeds: [plan.seed], checks: [unmet] }];
}

/** Records the misses of a whole run. Its jobs explain those that the peaks did not have. */
function failWhole(plan: Plan, candidate: Candidate, checks: Checks, load: number): void {
  const missed = missedOf(checks);
  const held = cycleResults(plan, candidate.screened!).filter(({ holds }) => holds);
  const isNew = missed.some(({ text }) => held.some((each) => each.text === text));
  if (isNew && hasScheduledEvents(plan.whole.scenario)) candidate.failsWithJobs = true;
  fail(candidate, missed, candidate.failsWithJobs ? [jobsText(plan.whole, load)] : []);
}

/** Returns a candidate's run of one checkpoint cycle at each peak. */
async function cyclesOf(plan: Plan, { choice, screened }: Candidate): Promise<Derived[]> {
  const runs: Derived[] = [];
  for (const [index, { frozen, transactions }] of plan.peaks.entries()) {
    const sample = screened![index]!;
    const affordable = Math.max(LEAST_WORK, CYCLE_FACTOR * (sample.result.work ?? 0));
    const options = {
      work: Math.min(CONFIRMATION_WORK, affordable),
      transactions: 2 * transactions,
    };
    const own = await deriveChoice(plan, frozen, choice);
    runs.push(own.ok ? await prepare(plan.simulator, steadyRun(own.run, sample, options)) : own);
  }
  return runs;
}

/** Whether the whole scenario may show something that the runs at its peaks have not. */
function needsWhole(plan: Plan, candidate: Candidate, series: Map<Candidate, Series[]>): boolean {
  if (plan.isShortened) return false;
  const { screened, confirmed } = candidate;
  const checks = [...screeningResults(plan, screened!), ...series.get(candidate)![0]!.checks[0]!];
  return (
    plan.needsWhole ||
    hasNoticeableUsage(confirmed![0]!) ||
    isClose(plan, checks) ||
    plan.slo.some((check) => isSteady(check) && !checks.some(({ text }) => text === check.text))
  );
}

function conclude(
  evaluator: Evaluator,
  candidate: Candidate,
  series: Series[],
  cycles: Sample[],
): void {
  const { plan } = evaluator;
  const all = series.flatMap(byCheck);
  const noisy = all.filter(([first]) => !first!.undecided).filter(isWithinNoise);
  const shown = all.map(acrossSeeds);
  const checks = withObserved(plan, candidate.confirmed!, [
    ...screeningResults(plan, candidate.screened!),
    ...shown,
  ]);
  candidate.checks = checks;
  const coverage = cycles.map(coverageOf);
  candidate.confirmation = {
    seeds: [...new Set([plan.seed, ...series.flatMap(({ seeds }) => seeds)])].sort((a, b) => a - b),
    hasWholeScenario: candidate.confirmed !== cycles,
    cycleShare: Math.min(...cycles.map((each, i) => shareOf(each, coverage[i]!.cycleSeconds))),
    vacuums: coverage.reduce((sum, { vacuums }) => sum + vacuums, 0),
    withinNoise: [...new Map(noisy.map((results) => [results[0]!.text, results])).values()],
  };
  fail(candidate, [...series.flatMap(missedByMost), ...missedOf(checks)]);
  if (candidate.status !== null) return;
  const [unknown] = undecidedOf(checks);
  if (unknown && isLeftOpen(unknown))
    decide(candidate, 'undecided', `${unknown.text} is undecided`);
  // No hardware gives an idle group work, so the others need no runs.
  else if (unknown)
    for (const each of evaluator.open)
      decide(each, 'undecided', `no run can judge ${unknown.text}`);
  else if (read(candidate.confirmed![0]!.result.metrics).value('cost.monthly') === null)
    decide(candidate, 'unavailable', 'has no known price');
  else decide(candidate, 'passed', null);
}

/** Returns the share of a cycle of `seconds` that a run has measured; 1 if it needs none. */
function shareOf({ run: { scenario } }: Sample, seconds: number | null): number {
  return seconds ? Math.min(1, toSeconds(scenario.duration - scenario.warmup) / seconds) : 1;
}
