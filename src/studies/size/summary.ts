/** Turns the state of a finished search into its result. */

import { isGuessedCheck } from '../../run/judge/guessed-grouping.ts';
import { requirementOf, requirementsOf } from '../../run/requirements.ts';
import { lastingGaps } from '../../scenario/lint/gaps.ts';
import { machineOf } from '../../scenario/server-machine.ts';
import type { Candidate } from '../choose/candidate.ts';
import {
  failureResults,
  impliedResults,
  loadFigures,
  marginResults,
  screeningResults,
} from '../choose/checks.ts';
import type { LoadFigures, Status } from '../choose/choice.ts';
import { cpuErrorOf, cpuSlowdown } from '../choose/cpu-error.ts';
import type { Evaluator } from '../choose/evaluator.ts';
import { labelOf } from '../choose/labels.ts';
import { deriveChoice } from '../choose/plan.ts';
import { type Advice, burstableOf } from '../choose/recommend.ts';
import { daysUntilFull } from '../choose/volumes.ts';
import { invariantsOpenIn, withGaps } from '../verdicts/gaps.ts';
import { type Judgement, judge, missedOf, setAside, withScope } from '../verdicts/judge.ts';
import { worstShortfall } from '../verdicts/noise.ts';
import { bottleneck } from '../verdicts/utilization.ts';
import { shoppingList, winnerScenario } from './describe.ts';
import { frontierOf, p99Noise } from './frontier.ts';
import { rangesOf } from './ranges.ts';
import type { FailureFigures, Recommendation, SizedCandidate, Winner } from './result.ts';

const RUNNERS_UP_PER_SIDE = 3;

export function sizedCandidate(
  evaluator: Evaluator,
  candidate: Candidate,
  isCheapest: boolean,
): SizedCandidate {
  const { choice, screened, confirmed } = candidate;
  const status = isCheapest ? 'winner' : statusOf(evaluator, candidate);
  const reasons: Partial<Record<Status, string>> = {
    passed: 'meets the requirements, but is not cheaper',
    costlier:
      'its fixed charges alone are at least the whole bill of the cheapest candidate that passes',
  };
  return {
    label: labelOf(choice, evaluator.plan.current),
    choice,
    status,
    reason: reasons[status] ?? reasonOf(candidate),
    objection: (status !== 'failed' && status !== 'pruned' && candidate.objection) || null,
    fixedMonthly: candidate.fixed,
    run: confirmed ? 'confirmation' : screened ? 'screening' : null,
    load: loadOf(evaluator, candidate),
    failure: failureOf(evaluator, candidate),
    ...(candidate.year && { availability: candidate.year.availability }),
    checks: checksOf(evaluator, candidate),
  };
}

/** Returns a candidate's figures in normal running; null if it has not run. */
function loadOf({ plan }: Evaluator, { screened, confirmed }: Candidate): LoadFigures | null {
  if (!screened) return null;
  const [atPeaks, longest] = [loadFigures(screened), loadFigures(confirmed ?? screened)];
  // A run with faults shows their outage, and a run of a varying load averages its peaks away.
  if (plan.hasFaults) return { ...atPeaks, monthly: longest.monthly };
  return plan.isVarying ? { ...longest, cpu: atPeaks.cpu, disk: atPeaks.disk } : longest;
}

/** A near miss that was too expensive for a longer run counts as failed. */
function statusOf({ plan }: Evaluator, candidate: Candidate): Status {
  if (candidate.status !== null) return candidate.status;
  if (!candidate.screened) return 'costlier';
  candidate.missed = missedOf(screeningResults(plan, candidate.screened));
  return candidate.missed.length > 0 ? 'failed' : 'passed';
}

function reasonOf({ reason, missed }: Candidate): string | null {
  if (missed.length === 0) return reason;
  return `${reason ?? 'misses'} ${missed.map(({ text }) => text).join(' and ')}`;
}

function checksOf({ plan }: Evaluator, candidate: Candidate): Judgement[] {
  const { screened, confirmed = [], checks = [], failure, year, missed } = candidate;
  const guessed = plan.slo.filter((check) => isGuessedCheck(plan.whole.scenario, check));
  const ofDrill = requirementsOf(plan.whole.scenario)
    .filter(({ needs }) => needs === 'drill' || needs === 'survival')
    .map((each) => withScope(judge(each, {}), each.needs));
  const all = [
    ...(screened ? screeningResults(plan, screened) : []),
    ...(failure ? failureResults(plan, failure) : []),
    ...checks,
    ...(year?.check ? [year.check] : []),
    ...(screened ? impliedResults(plan, screened) : []),
    ...confirmed.flatMap(invariantsOpenIn),
    ...missed,
    ...(screened ? [...ofDrill, ...guessed.map(setAside)] : []),
  ];
  return withGaps(
    [...new Map(all.map((check) => [check.text, check])).values()],
    [...plan.slo.map(requirementOf), ...requirementsOf(plan.whole.scenario)],
    lastingGaps(plan.whole.scenario),
    [...(screened ?? []), ...confirmed, ...(failure ? [failure] : [])],
  );
}

function failureOf(evaluator: Evaluator, candidate: Candidate): FailureFigures | null {
  const shared =
    candidate.setup && evaluator.relativesOf(candidate).findLast((each) => each.failure);
  const metrics = (candidate.failure ?? shared?.failure)?.result.metrics;
  if (!metrics) return null;
  return {
    lostCommits: metrics['commits.lost'] ?? null,
    downtime: metrics['outage.write'] ?? metrics['outage.read'] ?? null,
    isShared: !candidate.failure,
  };
}

/** Describes a confirmed candidate in full. `name` is that of the scenario. */
export async function winnerOf(
  { plan }: Evaluator,
  candidate: Candidate,
  sized: SizedCandidate,
  name: string,
): Promise<Winner> {
  const { current } = plan;
  const { choice, confirmed, screened } = candidate;
  const { run, result } = confirmed![0]!;
  // With faults or a varying load, the screening runs at the peaks are the busier ones.
  const [busiest] = [...confirmed!, ...(plan.hasFaults || plan.isVarying ? screened! : [])]
    .flatMap((each) => bottleneck(each.run, each.result) ?? [])
    .sort((a, b) => b.utilization - a.utilization);
  const machine = machineOf(run.scenario, current.primary.name);
  const { dataBytes: bytes, bytesPerDay } = current;
  const whole = await deriveChoice(plan, plan.whole, choice);
  return {
    ...sized,
    shoppingList: shoppingList(choice, run, current),
    bill: result.bill,
    busiest: busiest ? { resource: busiest.name, utilization: busiest.utilization } : null,
    data: { bytes, bytesPerDay, daysUntilFull: daysUntilFull(current, choice, machine) },
    cpuError: candidate.cpuError ?? cpuErrorOf(plan, candidate, screened),
    ranges: rangesOf(plan, candidate),
    confirmation: candidate.confirmation!,
    scenario: winnerScenario(whole.ok ? whole.run : run, result, name, sized.label),
  };
}

/** Adds the evidence of its margin to the description of the advised candidate. */
export function recommendationOf(
  evaluator: Evaluator,
  advice: Advice,
  described: Winner,
): Recommendation {
  const { plan, candidates } = evaluator;
  const candidate = advice.candidate!;
  const runs = advice.runs.get(candidate)!;
  return {
    ...described,
    index: candidates.indexOf(candidate),
    margin: {
      cpuSlowdown: cpuSlowdown(plan, candidate),
      growthDays: advice.growth.days,
      addedBytes: Math.round(advice.growth.tables.reduce((sum, each) => sum + each.addedBytes, 0)),
      load: loadFigures(runs),
      checks: marginResults(plan, runs),
    },
    burstable: burstableOf(plan, candidate),
  };
}

const costOf = ({ load, fixedMonthly }: SizedCandidate) =>
  load?.monthly ?? fixedMonthly ?? Number.MAX_VALUE;

/**
 * Prefers fewer missed checks, then the smallest miss, then the lowest cost. The size of a miss
 * does not count for the `blocked` checks, since the faults decide it.
 */
export function nearestMissOf(
  all: readonly SizedCandidate[],
  blocked: readonly string[],
): SizedCandidate | null {
  const missed = ({ checks }: SizedCandidate) => missedOf(checks).length;
  const shortfall = ({ checks, run }: SizedCandidate) => {
    const own = checks.filter(({ text }) => run === 'screening' || !blocked.includes(text));
    return Math.min(worstShortfall(missedOf(own)), 1e300);
  };
  const failed = all.filter(({ status }) => status === 'failed');
  const order = (a: SizedCandidate, b: SizedCandidate) =>
    missed(a) - missed(b) || shortfall(a) - shortfall(b) || costOf(a) - costOf(b);
  return failed.sort(order)[0] ?? null;
}

/** The losers nearest in cost on each side, and the cheapest that passed of each storage kind. */
export function runnersUpOf(all: readonly SizedCandidate[], center: SizedCandidate): number[] {
  const others = all
    .filter((each) => each !== center && each.status !== 'winner')
    .filter(({ status, objection }) => objection || ['passed', 'failed', 'pruned'].includes(status))
    .sort((a, b) => costOf(a) - costOf(b));
  const cheaper = others.filter(
    (each) => costOf(each) < costOf(center) && (each.status !== 'passed' || each.objection),
  );
  const costlier = others.filter((each) => !cheaper.includes(each) && each.load !== null);
  const passed = others.filter(({ status }) => status === 'passed');
  const kinds = new Set(passed.map(({ choice }) => choice.storage));
  kinds.delete(center.choice.storage);
  const chosen = new Set([
    ...cheaper.slice(-RUNNERS_UP_PER_SIDE),
    ...costlier.slice(0, RUNNERS_UP_PER_SIDE),
    ...[...kinds].map((kind) => passed.find(({ choice }) => choice.storage === kind)!),
  ]);
  // If no loser was simulated, the next in cost still shows what an upgrade would be.
  const next = all.findIndex(({ status }) => status === 'costlier');
  if (chosen.size === 0 && next >= 0) return [next];
  return others.filter((each) => chosen.has(each)).map((each) => all.indexOf(each));
}

/** Returns the frontier among the candidates that carry the load. Those in `kept` are on it. */
export function frontierIndexes(
  evaluator: Evaluator,
  all: readonly SizedCandidate[],
  kept: readonly (Candidate | undefined)[],
): number[] {
  const { plan, candidates } = evaluator;
  const implied = plan.requirements.filter(({ origin }) => origin === 'implied');
  const points = all.flatMap((sized, index) => {
    const candidate = candidates[index]!;
    const isOverloaded = missedOf(sized.checks).some(({ text }) =>
      implied.some((each) => each.text === text),
    );
    if (isOverloaded || sized.load?.monthly == null) return [];
    const screenedP99 = loadFigures(candidate.screened!).latencyP99;
    const noise = p99Noise(candidate.screened!);
    return [{ sized, screenedP99, noise, isKept: kept.includes(candidate) }];
  });
  return frontierOf(points).map(({ sized }) => all.indexOf(sized));
}
