/**
 * Tells what the reviews so far show about each listed candidate. It runs nothing, but `narrowDown`
 * records in the search and its goal which candidates are out.
 */

import { formatPercent } from '../../kernel/format.ts';
import { peakTarget, ROUNDING } from '../review/margin.ts';
import { missedOf } from '../verdicts/judge.ts';
import { NEAR_MISS } from '../verdicts/noise.ts';
import { findExcess, findSharedFailure, leastUses } from './bounds.ts';
import { type Candidate, type Outcome, setupOf } from './candidate.ts';
import type { Objection } from './choice.ts';
import { unsuitability } from './common/suitability.ts';
import { byCost } from './costs.ts';
import { hostingFor } from './current.ts';
import { evidenceIn, isLikely, outcomeIn } from './judged.ts';
import { isThin, type Trial } from './next.ts';
import type { Plan } from './plan.ts';
import type { Reviewed, Reviews } from './reviews.ts';
import { daysUntilFull } from './volumes.ts';

/** All that a search knows. */
export interface Search {
  /** In order of fixed charges. */
  readonly candidates: Candidate[];
  /** The reviews with today's data. */
  readonly today: Reviews;
  /** The outcomes that follow from the reviews of other candidates. */
  readonly ruledOut: Map<Candidate, Outcome>;
  /** Whether an expected availability suffices, since no range is certain to. */
  acceptsLikely?: true;
}

/** Asks for the margin too, with the data as large as after some days. */
export interface MarginGoal {
  readonly days: number;
  /** The reviews with that data, which are those of today if no table grows. */
  readonly later: Reviews;
  readonly objections: Map<Candidate, Objection>;
}

/** Returns null while a candidate is open. */
export function outcomeOf(search: Search, candidate: Candidate): Outcome | null {
  const { today, ruledOut, acceptsLikely } = search;
  const [reviewed, refusal] = [today.done.get(candidate), today.refused.get(candidate)];
  if (refusal !== undefined) return { status: 'unavailable', reason: refusal };
  const tolerance = today.isExhaustive ? Infinity : NEAR_MISS;
  const own = reviewed && outcomeIn(today.plan, reviewed, tolerance, acceptsLikely && isLikely);
  return candidate.exclusion ?? own ?? ruledOut.get(candidate) ?? null;
}

/** Whether the candidate has met the requirements, or still may. */
export function isAlive(search: Search, candidate: Candidate): boolean {
  return (outcomeOf(search, candidate)?.status ?? 'passed') === 'passed';
}

/** Returns the cheapest candidate that has passed; of equally cheap ones, the fastest. */
export function cheapestOf(search: Search): Candidate | undefined {
  const passed = search.candidates.filter((each) => outcomeOf(search, each)?.status === 'passed');
  return byCost(search.today, passed)[0];
}

/**
 * Returns the evidence about each reviewed candidate. Without a goal, a candidate only has to meet
 * the requirements today.
 */
export function trialsOf(search: Search, goal: MarginGoal | null): Trial<Candidate>[] {
  const { today } = search;
  return [...(goal?.later ?? today).done].map(([candidate, later]) => {
    const evidence = evidenceIn(today.plan, today.done.get(candidate) ?? later, goal !== null);
    const isRuledOut =
      !isAlive(search, candidate) || (goal !== null && !!objectionTo(today, goal, candidate));
    const isWaived = outcomeOf(search, candidate)?.status === 'passed';
    return { ...evidence, candidate, isRuledOut, isOpen: evidence.isOpen && !isWaived };
  });
}

/**
 * Returns the untried candidates that are cheaper than any that may pass, and records why the
 * others are out. Later forecasts may differ a little, and must not reopen those.
 */
export function narrowDown(search: Search, goal: MarginGoal | null): Candidate[] {
  const { today, candidates, ruledOut } = search;
  const rivals: Candidate[] = [];
  const left = candidates.filter((each) => isAlive(search, each) && !goal?.objections.has(each));
  for (const each of byCost(today, left)) {
    const hasRun = (goal?.later ?? today).done.has(each);
    const reason = hasRun || today.done.has(each) ? null : findBound(today, each);
    const objection = reason === null && goal && objectionTo(today, goal, each);
    if (reason !== null) ruledOut.set(each, { status: 'pruned', reason });
    else if (objection) goal.objections.set(each, objection);
    else if (hasRun) break;
    else rivals.push(each);
  }
  return rivals;
}

/** Says why a candidate would be overloaded, or would repeat a relative's clear failure. */
function findBound(today: Reviews, candidate: Candidate): string | null {
  const { plan, isExhaustive } = today;
  if (isExhaustive) return null;
  const limits = plan.margin.isStated ? plan.margin : { cpu: 1, disk: 1 };
  // The forecasts explain only the misses of windows.
  const missesOf = (reviewed: Reviewed) =>
    reviewed.runs.depth === 'screen' && reviewed.runs.faults === null
      ? (outcomeIn(plan, reviewed, NEAR_MISS)?.unmet ?? [])
      : [];
  const shared = { tolerance: NEAR_MISS, mostUtilization: limits.cpu };
  return (
    findExcess(today, candidate, limits) ?? findSharedFailure(today, candidate, missesOf, shared)
  );
}

/** Says why a candidate is known to lack the margin; null if it has it, or may. */
function objectionTo(today: Reviews, goal: MarginGoal, candidate: Candidate): Objection | null {
  const unfit = goal.objections.get(candidate) ?? findUnfitness(today.plan, candidate, goal.days);
  if (unfit) return unfit;
  for (const reviews of new Set([today, goal.later])) {
    const found = findLack(reviews, candidate, reviews !== today);
    const when = reviews === today ? '' : `with the data after ${goal.days} days, `;
    if (found) return { ...found, text: when + found.text };
  }
  return null;
}

/** A near miss with today's data is left to the confirmation. Later data gets none. */
function findLack(reviews: Reviews, candidate: Candidate, isLater: boolean): Objection | null {
  const { plan } = reviews;
  const lack = (text: string | null | undefined): Objection | null =>
    text ? { kind: 'margin', text, missed: [] } : null;
  const missesOf = ({ checks }: Reviewed) => (isLater ? missedOf(checks) : []);
  const excessesIn = (each: Reviewed) =>
    isLater || isThin(evidenceIn(plan, each, true)) ? missedOf(each.marginChecks) : [];
  const reviewed = reviews.done.get(candidate);
  if (reviewed) {
    const { excess, marginChecks, review } = reviewed;
    const missed = missesOf(reviewed);
    const text = `it misses ${missed.map((each) => each.text).join(' and ')}`;
    if (missed.length > 0) return { kind: 'margin', text, missed };
    const allowed = formatPercent(missedOf(marginChecks)[0]?.right ?? plan.margin.cpu);
    const open = plan.current.openEntry?.servers;
    const cpus = review.machines.filter(({ server }) => open?.includes(server) ?? true);
    return (
      lack(excessesIn(reviewed)[0] && `${excess}, where the margin allows ${allowed}`) ??
      findSpentCredits(plan, candidate, Math.max(...cpus.map((each) => each.cpuUtilization)), '')
    );
  }

  // The cost of the later data is a guess until a run has shown it.
  const isGuess = isLater && reviews.relativesOf(candidate).length === 0;
  if (reviews.refused.has(candidate) || reviews.isExhaustive || isGuess)
    return lack(reviews.refused.get(candidate));
  const limits = { cpu: plan.margin.cpu + ROUNDING, disk: plan.margin.disk + ROUNDING };
  const shortOf = (each: Reviewed) => [...missesOf(each), ...excessesIn(each)];
  const shared = { tolerance: 1, mostUtilization: limits.cpu };
  const cpu = Math.max(0, ...leastUses(reviews, candidate).map((each) => each.cpu));
  return (
    lack(findExcess(reviews, candidate, limits)) ??
    lack(findSharedFailure(reviews, candidate, shortOf, shared)) ??
    findSpentCredits(plan, candidate, cpu, 'at least ')
  );
}

/** Returns what speaks against recommending a candidate, whatever its runs show; or null. */
export function findUnfitness(plan: Plan, candidate: Candidate, days: number): Objection | null {
  const { current } = plan;
  const { choice } = candidate;
  const { machine } = setupOf(candidate);
  const lasts = daysUntilFull(current, choice, machine) ?? Infinity;
  if (lasts < days)
    return { kind: 'disk', text: `its disk is full in about ${lasts} days`, missed: [] };
  // An open entry has only the most suitable types to begin with.
  if (isListed(plan, candidate) || current.openEntry) return null;
  const text = unsuitability({ ...current, hosting: hostingFor(current, choice) }, machine);
  return text === null ? null : { kind: 'margin', text, missed: [] };
}

/** Whether the user has asked for a candidate's instance type. */
export function isListed({ section }: Plan, { choice }: Candidate): boolean {
  return choice.instance === null || section?.instances !== undefined;
}

function findSpentCredits(plan: Plan, candidate: Candidate, cpu: number, bound: string) {
  const credits = setupOf(candidate).machine.instance?.cpuCredits;
  const most = peakTarget(plan.margin, credits, plan.peaks[0]?.demand.meanShare);
  if (!credits || isListed(plan, candidate) || cpu <= most || most >= plan.margin.cpu) return null;
  const spent = formatPercent((plan.margin.cpu * cpu) / most);
  const text =
    `it is burstable, and it would spend ${bound}${spent} of the CPU credits that it earns, ` +
    `where the margin allows ${formatPercent(plan.margin.cpu)}`;
  return { kind: 'burstable', text, missed: [] } satisfies Objection;
}
