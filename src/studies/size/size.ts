/** Finds the cheapest configuration that meets a scenario's `slo`, and the one to recommend. */

import { toSeconds } from '../../kernel/time.ts';
import { isPoorMatch } from '../../measure/match.ts';
import { read } from '../../measure/reading.ts';
import { assumedFields } from '../../run/assumptions.ts';
import { matchField, matchWarnings } from '../../run/match-warnings.ts';
import type { Run } from '../../scenario/variants.ts';
import { byFixedCharges, type Candidate, candidatesOf, setupOf } from '../choose/candidate.ts';
import type { HardwareEstimate, LikelyHardware, Status } from '../choose/choice.ts';
import { byCost } from '../choose/costs.ts';
import { Forecasts, favouriteOf } from '../choose/forecasts.ts';
import { grownTables } from '../choose/grown-data.ts';
import { labelOf } from '../choose/labels.ts';
import type { Plan } from '../choose/plan.ts';
import { limitsAvailability, Reviews } from '../choose/reviews.ts';
import { openOf, searchCheapest } from '../choose/search.ts';
import { cheapestOf, findUnfitness, type Search } from '../choose/standing.ts';
import { meterOf, withLeftOut } from '../experiments/work-meter.ts';
import { STANDARD_FAILURE } from '../failover/standard-failure.ts';
import type { OnStep } from '../progress.ts';
import { billWithJobs } from '../review/job-bill.ts';
import { runForBill } from '../review/load.ts';
import { review } from '../review/review.ts';
import { CannotStudy, type Simulator } from '../simulator.ts';
import { missedOf, undecidedOf } from '../verdicts/judge.ts';
import { loadFigures, longestSeconds } from './figures.ts';
import { sampleFrontier } from './frontier.ts';
import { planSizing } from './plan.ts';
import { closeCandidates } from './ranges.ts';
import { type Advice, recommend } from './recommend.ts';
import type { Sizing } from './result.ts';
import { choicesOf, furtherChoices } from './space.ts';
import {
  blockedByFaults,
  frontierIndexes,
  nearestMissOf,
  recommendationOf,
  requirementsIn,
  runnersUpOf,
  sizedCandidate,
  winnerOf,
} from './summary.ts';
import {
  adviceWarnings,
  assumedIn,
  decidingWarnings,
  eventsOf,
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
  const choices = choicesOf(plan.current, plan.section, plan.growthDays);
  if (choices.length > MOST_CANDIDATES) {
    const why = `gives ${choices.length} candidates; the limit is ${MOST_CANDIDATES}`;
    throw new CannotStudy([run.locate({ path: ['size'], why, atKey: true })]);
  }
  onStep('pricing', { until: 0.1, runs: 1 });
  const today = new Reviews(plan, exhaustive, onStep);
  const candidates = await candidatesOf(plan, choices);
  const search: Search = { candidates, today, ruledOut: new Map() };
  onEstimate?.({
    options: [likelyHardware(run.scenario.name, search)],
    ...matchField(run.scenario),
    assumed: assumedIn(run, plan),
  });
  const runs = (exhaustive ? 3 * choices.length : 15) * plan.peaks.length;
  onStep('screening', { until: 0.9, runs });
  await searchCheapest(search);
  const cheapest = cheapestOf(search);
  // The nearest miss is reported with its loss and downtime, like a winner.
  const miss = cheapest ? undefined : nearestMissOf(search);
  if (miss) await today.ask([miss], 'fail');
  const advice = cheapest && !isPoorMatch(matchField(run.scenario)) ? await adviceOf(search) : null;
  // A candidate that was only screened must not pass without its drill.
  const screened = openOf(search).filter((each) => today.done.has(each));
  if (limitsAvailability(plan)) await today.ask(screened, 'fail');
  if (!advice) return resultOf(run, search, null);

  const lead = advice.candidate ?? cheapestOf(search)!;
  await today.ask([lead], 'fail');
  const leftOut = await sampleFrontier(search, lead, meter.openPhase(frontier || exhaustive));
  return withLeftOut(await resultOf(run, search, advice), 'frontier', leftOut);
}

/** Describes the candidate that the estimator expects to recommend, before any has run. */
function likelyHardware(name: string, search: Search): LikelyHardware {
  const { plan } = search.today;
  const days = plan.growthDays;
  const lasting = openOf(search).filter((each) => !findUnfitness(plan, each, days));
  const forecasts = new Forecasts(plan, grownTables(plan.current, days));
  const likely = favouriteOf(plan, forecasts, byCost(search.today, lasting));
  if (!likely) return { name, servers: 0, label: null, fixedMonthly: null };
  const { scenario, isResized } = setupOf(likely);
  return {
    name,
    servers: scenario.servers.size,
    label: labelOf(likely.choice, plan.current),
    fixedMonthly: isResized ? null : likely.fixed,
  };
}

/** Recommends a candidate, and searches again if further instance types could be cheaper. */
async function adviceOf(search: Search): Promise<Advice> {
  const advice = await recommend(search);
  const further = advice.candidate ? furtherChoices(search, advice.candidate.choice) : [];
  if (further.length === 0) return advice;
  const priced = await candidatesOf(search.today.plan, further);
  search.candidates.push(...priced.filter(({ fixed }) => fixed !== null));
  search.candidates.sort(byFixedCharges);
  await searchCheapest(search);
  const second = await recommend(search, advice);
  return second.candidate ? second : advice;
}

/** Screens the scenario as written by the runs that it has had, and bills it as a review does. */
async function currentOf({ whole, known, baseline, simulator }: Plan): Promise<Sizing['current']> {
  const options = { depth: 'screen', seed: baseline.seed, recovery: false, known } as const;
  const found = await review(whole, options, simulator);
  const { monthly, checks } = found.review;
  const base = (monthly !== null && (await runForBill(baseline, simulator))) || found.runs.billed;
  const { billed } = billWithJobs(whole.scenario, base, found.runs.windows);
  return {
    ...loadFigures(found),
    monthly: read(billed.result.metrics).value('cost.monthly'),
    missed: missedOf(checks),
  };
}

/** Counts the candidates whose runs were held to the margin. */
function marginRunsOf({ later, candidate, objections }: Advice, today: Reviews): number {
  const isHeld = (each: Candidate) => later !== today || each === candidate || objections.has(each);
  return [...later.done.keys()].filter(isHeld).length;
}

async function resultOf(run: Run, search: Search, advice: Advice | null): Promise<Sizing> {
  const { scenario, variant } = run;
  const { today } = search;
  const { plan, isExhaustive } = today;
  const best = cheapestOf(search);
  const candidates = search.candidates.map((each) =>
    sizedCandidate(search, each, each === best, advice?.objections.get(each)),
  );
  const sizedOf = (each: Candidate) => candidates[search.candidates.indexOf(each)]!;
  const describe = (each: Candidate) => winnerOf(today, each, sizedOf(each), scenario.name);
  const winner = best ? describe(best) : null;
  const advised = advice?.candidate;
  const recommended = advised ? recommendationOf(search, advice, advised, describe(advised)) : null;
  const lead = advised ?? best;
  const reviewed = lead && today.done.get(lead);
  const isUndecided = candidates.some(
    ({ status, checks }) => status !== 'failed' && undecidedOf(checks)[0],
  );
  const blocked = best ? [] : blockedByFaults(today);
  const miss = best || isUndecided ? undefined : nearestMissOf(search);
  const nearestMiss = miss ? sizedOf(miss) : null;
  const center = lead ? sizedOf(lead) : nearestMiss;
  const runnersUp = center ? runnersUpOf(candidates, center) : [];
  // A machine that fails through a job or a vacuum is no close call, however alike its CPU is.
  const rivals = runnersUp
    .map((index) => search.candidates[index]!)
    .filter((each) => eventsOf(search, advice, each).length === 0);
  const closeCalls = lead && advice ? closeCandidates(today, lead, rivals) : [];
  const having = (status: Status) => candidates.filter((each) => each.status === status).length;
  const runs = [...today.done.values()].map((each) => each.runs);
  return {
    scenario: scenario.name,
    variant,
    seed: plan.baseline.seed,
    isExhaustive,
    requirements: requirementsIn(plan),
    current: await currentOf(plan),
    winner,
    recommended,
    nearestMiss,
    ...(blocked.length > 0 && { blockedByFaults: blocked }),
    runnersUp,
    ...(closeCalls.length > 0 && { closeCalls }),
    frontier: frontierIndexes(search, candidates, [best, advised]),
    candidates,
    counts: {
      candidates: candidates.length,
      unavailable: having('unavailable'),
      pruned: having('pruned'),
      costlier: having('costlier'),
      simulated: runs.length,
      confirmed: runs.filter(({ depth }) => depth === 'confirm').length,
      failureRuns: runs.filter(({ faults }) => faults).length,
      marginRuns: advice ? marginRunsOf(advice, today) : 0,
      peaks: plan.peaks.length,
    },
    seconds: {
      screening: toSeconds(plan.peaks[0]!.run.scenario.duration),
      confirmation: reviewed ? longestSeconds(reviewed) : toSeconds(plan.whole.scenario.duration),
    },
    failure: scenario.faults.length > 0 ? 'the scenario’s faults' : STANDARD_FAILURE,
    ...matchField(scenario),
    ...assumedFields(assumedIn(run, plan), [
      ...matchWarnings((lead?.setup ?? plan.whole).scenario),
      ...searchWarnings(plan, candidates),
      ...decidingWarnings(search, advice, lead),
      ...(winner && advice ? adviceWarnings(plan, advice, winner) : []),
      ...(reviewed ? winnerWarnings(plan, recommended ?? winner!, reviewed) : []),
    ]),
  };
}
