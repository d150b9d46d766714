/** Asks for the reviews that `standing.ts` needs, until it can name the cheapest candidate. */

import { requirementsOf } from '../../run/requirements.ts';
import { type Judgement, missedOf } from '../verdicts/judge.ts';
import { largestOf, obstaclesIn } from './bounds.ts';
import type { Candidate } from './candidate.ts';
import { topologyOf } from './choice.ts';
import { type Standing, searchMachine } from './common/machine-search.ts';
import { isLikely } from './judged.ts';
import { cheapestOf, type MarginGoal, outcomeOf, type Search, standingOf } from './standing.ts';

/** A search gives up after this many confirmations, or this many tests of the margin. */
export const MOST_CONFIRMATIONS = 24;
export const MOST_MARGIN_RUNS = 16;

/** Decides the cheapest candidate that meets the requirements today, without the margin. */
export async function searchCheapest(search: Search): Promise<void> {
  const { today, candidates, ruledOut } = search;
  if (today.isExhaustive) await confirmOpen(search, candidates);
  else await searchCandidates(search, null);
  if (cheapestOf(search) || search.acceptsLikely) return;

  const likely = candidates.filter((each) => outcomeOf(search, each)?.unmet?.every(isLikely));
  if (likely.length === 0) return;
  search.acceptsLikely = true;
  for (const each of likely) ruledOut.delete(each);
  return searchCheapest(search);
}

export function searchCandidates(
  search: Search,
  goal: MarginGoal | null,
): Promise<Standing<Candidate>> {
  const { today, ruledOut } = search;
  const standing = () => {
    const found = standingOf(search, goal);
    // Later forecasts may differ a little, and must not reopen these.
    for (const [each, reason] of found.pruned) ruledOut.set(each, { status: 'pruned', reason });
    for (const [each, objection] of found.objections) goal?.objections.set(each, objection);
    return found;
  };
  const tryOut = async (candidate: Candidate) => {
    await (goal?.later ?? today).ask([candidate], 'screen');
    return standingOf({ ...search, candidates: [candidate] }, goal).best === candidate;
  };

  let confirmations = 0;
  const confirm = async (candidate: Candidate) => {
    if (outcomeOf(search, candidate) !== null) return;
    if (confirmations >= MOST_CONFIRMATIONS) {
      const reason = 'the search stopped before it reached this candidate';
      return void ruledOut.set(candidate, { status: 'undecided', reason });
    }
    await confirmOpen(search, [candidate]);
    if (!(await ruleOutRelatives(search, candidate))) confirmations++;
  };
  const mostTries = goal && !today.isExhaustive ? MOST_MARGIN_RUNS : Infinity;
  return searchMachine({ standing, tryOut, confirm }, mostTries);
}

/** Screens the open ones of `candidates`, and confirms those that this leaves open. */
async function confirmOpen(search: Search, candidates: readonly Candidate[]): Promise<void> {
  for (const step of ['screen', 'confirm'] as const)
    await search.today.ask(openOf(search, candidates), step);
}

export function openOf(search: Search, candidates = search.candidates as readonly Candidate[]) {
  return candidates.filter((each) => outcomeOf(search, each) === null);
}

/** Rules out the candidates that would fail as a confirmed one has, and returns whether it did. */
async function ruleOutRelatives(search: Search, candidate: Candidate): Promise<boolean> {
  const { today, candidates, ruledOut } = search;
  const { plan } = today;
  const own = today.done.get(candidate);
  const unmet = outcomeOf(search, candidate)?.unmet;
  if (own?.runs.depth !== 'confirm' || unmet === undefined) return false;
  const ruleOut = (some: readonly Candidate[], checks: readonly Judgement[], reason: string) => {
    const missed = missedOf(checks);
    for (const each of openOf(search, some))
      ruledOut.set(
        each,
        missed.length > 0
          ? { status: 'pruned', reason, unmet: missed }
          : { status: 'undecided', reason: `${checks[0]?.text} is undecided`, unmet: checks },
      );
    return true;
  };
  // No hardware gives an idle group work.
  if (unmet.some(({ lacks }) => lacks === 'work')) return ruleOut(candidates, unmet, '');
  const relatives = candidates.filter((each) => topologyOf(each) === topologyOf(candidate));
  const year = requirementsOf(own.run.scenario).find(({ needs }) => needs === 'year');
  const ofYear = unmet.filter(({ text }) => text === year?.text);
  if (ofYear.length > 0) return ruleOut(relatives, ofYear, 'its topology misses');

  let shared = obstaclesIn(plan, own).filter((each) => unmet.includes(each));
  const sold = relatives.filter((each) => today.done.has(each) || !outcomeOf(search, each));
  for (const largest of shared.length > 0 ? largestOf(sold) : []) {
    const ofFaults = missedOf(own.runs.faults?.checks ?? []).map(({ text }) => text);
    if (shared.every(({ text }) => ofFaults.includes(text))) await today.ask([largest], 'fail');
    else await confirmOpen(search, [largest]);
    const reviewed = today.done.get(largest);
    const before = shared;
    shared = (reviewed ? obstaclesIn(plan, reviewed) : []).filter(({ text, undecided }) =>
      before.some((each) => each.text === text && each.undecided === undecided),
    );
    if (shared.length === 0) return false;
  }
  const reason = 'even the largest hardware of this topology misses';
  return shared.length > 0 && ruleOut(relatives, shared, reason);
}
