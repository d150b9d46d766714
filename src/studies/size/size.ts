/** Finds the cheapest configuration that meets a scenario's `slo`, and the one to recommend. */

import { toSeconds } from '../../kernel/time.ts';
import { isPoorMatch } from '../../measure/match.ts';
import { assumedFields } from '../../run/assumptions.ts';
import { matchField, matchWarnings } from '../../run/match-warnings.ts';
import type { Run } from '../../scenario/variants.ts';
import { judgeAvailability, reopenLikely } from '../choose/availability.ts';
import type { Candidate } from '../choose/candidate.ts';
import { loadFigures, screeningResults } from '../choose/checks.ts';
import type { HardwareEstimate, Status } from '../choose/choice.ts';
import { billAsWritten } from '../choose/costs.ts';
import { Evaluator } from '../choose/evaluator.ts';
import { blockedByFaults } from '../choose/fault-misses.ts';
import { likelyHardware } from '../choose/favourite.ts';
import { candidatesOf } from '../choose/pricing.ts';
import { type Advice, recommend } from '../choose/recommend.ts';
import { cheapestOf, searchCheapest } from '../choose/search.ts';
import { meterOf, withLeftOut } from '../experiments/work-meter.ts';
import { STANDARD_FAILURE } from '../failover/standard-failure.ts';
import type { OnStep } from '../progress.ts';
import { CannotStudy, type Simulator } from '../simulator.ts';
import { missedOf, undecidedOf } from '../verdicts/judge.ts';
import { sampleFrontier } from './frontier.ts';
import { planSizing } from './plan.ts';
import { closeCandidates } from './ranges.ts';
import type { Sizing } from './result.ts';
import { choicesOf, furtherChoices } from './space.ts';
import {
  frontierIndexes,
  nearestMissOf,
  recommendationOf,
  runnersUpOf,
  sizedCandidate,
  winnerOf,
} from './summary.ts';
import {
  adviceWarnings,
  assumedIn,
  decidingWarnings,
  searchWarnings,
  winnerWarnings,
} from './warnings.ts';

const MOST_CANDIDATES = 5000;

export interface SizeOptions {
  /** Defaults to the scenario's seed. */
  readonly seed?: number | undefined;
  /** Runs every candidate in full, without bounds or shared runs. */
  readonly exhaustive?: boolean | undefined;
  /** True samples the frontier without a limit of work, as `exhaustive` does. */
  readonly frontier?: boolean | undefined;
  /** Called with the name of each step. */
  readonly onStep?: OnStep;
  /** Called with the likely hardware, before any candidate has run. */
  readonly onEstimate?: (estimate: HardwareEstimate) => void;
}

/** Throws `CannotStudy` if the scenario cannot be shortened or lists too many candidates. */
export async function findSize(
  run: Run,
  simulator: Simulator,
  {
    seed = run.scenario.seed,
    exhaustive = false,
    frontier,
    onStep = () => {},
    onEstimate,
  }: SizeOptions = {},
): Promise<Sizing> {
  onStep('running the scenario as written', { until: 0.05, runs: 1 });
  const meter = meterOf(simulator);
  const plan = await planSizing(run, meter, seed);
  const choices = choicesOf(plan.current, plan.section);
  if (choices.length > MOST_CANDIDATES) {
    const why = `gives ${choices.length} candidates; the limit is ${MOST_CANDIDATES}`;
    throw new CannotStudy([run.locate({ path: ['size'], why, atKey: true })]);
  }
  onStep('pricing', { until: 0.1, runs: 1 });
  const evaluator = new Evaluator(plan, await candidatesOf(plan, choices), exhaustive, onStep);
  onEstimate?.({
    options: [likelyHardware(run.scenario.name, evaluator)],
    ...matchField(run.scenario),
    assumed: assumedIn(run, plan),
  });
  const runs = (exhaustive ? 3 * choices.length : 15) * plan.peaks.length;
  onStep('screening', { until: 0.9, runs });
  await searchCheapest(evaluator);
  if (!cheapestOf(evaluator) && reopenLikely(evaluator)) await searchCheapest(evaluator);
  if (!cheapestOf(evaluator)) {
    // The nearest miss is reported with its loss and downtime, like a winner.
    const sized = evaluator.candidates.map((each) => sizedCandidate(evaluator, each, false));
    const miss = nearestMissOf(sized, blockedByFaults(plan, evaluator.candidates));
    const nearest = miss ? [evaluator.candidates[sized.indexOf(miss)]!] : [];
    await evaluator.runFailures(nearest);
    await judgeAvailability(evaluator, nearest);
    return resultOf(run, evaluator, null);
  }
  if (isPoorMatch(matchField(run.scenario))) return resultOf(run, evaluator, null);
  const advice = await adviceOf(evaluator);
  const lead = advice.candidate ?? cheapestOf(evaluator)!;
  await evaluator.runFailures([lead]);
  await judgeAvailability(evaluator, evaluator.open);
  const leftOut = await sampleFrontier(evaluator, lead, meter.openPhase(frontier || exhaustive));
  return withLeftOut(await resultOf(run, evaluator, advice), 'frontier', leftOut);
}

/** Recommends a candidate, and searches again if further instance types could be cheaper. */
async function adviceOf(evaluator: Evaluator): Promise<Advice> {
  const advice = await recommend(evaluator);
  const further = advice.candidate ? furtherChoices(evaluator, advice.candidate.choice) : [];
  if (further.length === 0) return advice;
  for (const each of await candidatesOf(evaluator.plan, further))
    if (each.status === null) evaluator.add(each);
  await searchCheapest(evaluator);
  const second = await recommend(evaluator);
  return second.candidate ? second : advice;
}

async function resultOf(run: Run, evaluator: Evaluator, advice: Advice | null): Promise<Sizing> {
  const { scenario, variant } = run;
  const { plan, isExhaustive } = evaluator;
  // A candidate that was only screened must not pass without its drill.
  await judgeAvailability(evaluator, evaluator.open);
  const best = cheapestOf(evaluator);
  const candidates = evaluator.candidates.map((each) =>
    sizedCandidate(evaluator, each, each === best),
  );
  const sizedOf = (each: Candidate) => candidates[evaluator.candidates.indexOf(each)]!;
  const describe = (each: Candidate) => winnerOf(evaluator, each, sizedOf(each), scenario.name);
  const winner = best ? await describe(best) : null;
  const advised = advice?.candidate;
  const recommended = advised ? recommendationOf(evaluator, advice, await describe(advised)) : null;
  const lead = advised ?? best;
  const isUndecided = candidates.some(({ checks }) => undecidedOf(checks).length > 0);
  const blocked = best ? [] : blockedByFaults(plan, evaluator.candidates);
  const nearestMiss = best || isUndecided ? null : nearestMissOf(candidates, blocked);
  const center = lead ? sizedOf(lead) : nearestMiss;
  const runnersUp = center ? runnersUpOf(candidates, center) : [];
  const rivals = runnersUp.map(
    (index) => [evaluator.candidates[index]!, candidates[index]!] as const,
  );
  const closeCalls = lead && advice ? closeCandidates(plan, [lead, sizedOf(lead)], rivals) : [];
  const having = (status: Status) => candidates.filter((each) => each.status === status).length;
  const ran = (kind: 'screened' | 'confirmed' | 'failure') =>
    evaluator.candidates.filter((each) => each[kind]).length;
  return {
    scenario: scenario.name,
    variant,
    seed: plan.seed,
    isExhaustive,
    requirements: plan.requirements,
    current: {
      ...loadFigures(plan.baseline.peaks),
      monthly: await billAsWritten(evaluator),
      missed: missedOf(screeningResults(plan, plan.baseline.peaks)),
    },
    winner,
    recommended,
    nearestMiss,
    ...(blocked.length > 0 && { blockedByFaults: blocked }),
    runnersUp,
    ...(closeCalls.length > 0 && { closeCalls }),
    frontier: frontierIndexes(evaluator, candidates, [best, advised]),
    candidates,
    counts: {
      candidates: candidates.length,
      unavailable: having('unavailable'),
      pruned: having('pruned'),
      costlier: having('costlier'),
      simulated: ran('screened'),
      confirmed: ran('confirmed'),
      failureRuns: ran('failure'),
      marginRuns: advice?.tried ?? 0,
      peaks: plan.peaks.length,
    },
    seconds: {
      screening: toSeconds(plan.peaks[0]!.screening.scenario.duration),
      confirmation: toSeconds((lead?.confirmed?.[0]?.run ?? plan.whole).scenario.duration),
    },
    failure: plan.hasFaults ? 'the scenario’s faults' : STANDARD_FAILURE,
    ...matchField(scenario),
    ...assumedFields(assumedIn(run, plan), [
      ...matchWarnings((lead?.setup ?? plan.whole).scenario),
      ...searchWarnings(plan, candidates),
      ...decidingWarnings(evaluator, lead),
      ...(winner && advice ? adviceWarnings(plan, advice, winner) : []),
      ...(lead ? winnerWarnings(plan, recommended ?? winner!, lead) : []),
    ]),
  };
}
