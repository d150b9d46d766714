/** Gives `next.ts` the listed candidates of `size` or of an open entry, and reviews its picks. */

import { requirementsOf } from '../../run/requirements.ts';
import { type Judgement, missedOf } from '../verdicts/judge.ts';
import { largestOf, obstaclesIn } from './bounds.ts';
import type { Candidate } from './candidate.ts';
import { topologyOf } from './choice.ts';
import { byCost } from './costs.ts';
import { favouriteOf } from './forecasts.ts';
import { isLikely } from './judged.ts';
import { type Candidates, type Chosen, choose } from './next.ts';
import {
  cheapestOf,
  type MarginGoal,
  narrowDown,
  outcomeOf,
  type Search,
  trialsOf,
} from './standing.ts';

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
): Promise<Chosen<Candidate>> {
  const { today, ruledOut } = search;
  const deciding = goal?.later ?? today;
  const isGuided = goal !== null && !today.isExhaustive;
  const listed = (rivals: readonly Candidate[]): Candidates<Candidate> => ({
    rank: (some) => byCost(today, some),
    rivals: () => ({
      rivals,
      favourite: isGuided ? favouriteOf(today.plan, deciding.forecasts, rivals) : rivals[0],
    }),
    mostTries: isGuided ? MOST_MARGIN_RUNS : Infinity,
  });
  let confirmations = 0;
  return choose(
    () => [listed(narrowDown(search, goal)), trialsOf(search, goal)],
    async (candidate, depth) => {
      if (depth === 'screen') return deciding.ask([candidate], depth);
      const reason = 'the search stopped before it reached this candidate';
      if (confirmations >= MOST_CONFIRMATIONS)
        return void ruledOut.set(candidate, { status: 'undecided', reason });
      await confirmOpen(search, [candidate]);
      if (!(await ruleOutRelatives(search, candidate))) confirmations++;
    },
  );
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
