/** Gives the search for a machine the candidates of `size`, with a margin or without one. */

import { NEAR_MISS } from '../verdicts/noise.ts';
import { type Candidate, decide, isAlive } from './candidate.ts';
import { type Machines, type Standing, searchMachine } from './common/machine-search.ts';
import { confirm } from './confirm.ts';
import { byCost, findLikelyWinner } from './costs.ts';
import type { Evaluator } from './evaluator.ts';
import { overloadOf } from './overloads.ts';
import { pruneByEvents, pruneTopologies } from './topology-pruning.ts';
import { pruneUnfit } from './unfit.ts';

/** The search gives up after this many confirmation runs. */
export const MOST_CONFIRMATIONS = 24;

/** Returns the cheapest candidate that has passed; of equally cheap ones, the fastest. */
export function cheapestOf(evaluator: Evaluator): Candidate | undefined {
  return byCost(
    evaluator,
    evaluator.candidates.filter(({ status }) => status === 'passed'),
  )[0];
}

/** A margin, and what the runs that test it have shown. */
export interface MarginTest {
  hasRun(candidate: Candidate): boolean;
  /** Whether a candidate is known to lack the margin without a further run. Records why. */
  rulesOut(candidate: Candidate): boolean;
  pickFavourite(rivals: readonly Candidate[]): Candidate | undefined;
  /** Returns a candidate whose confirmation may spare that of one with a lower bound. */
  pickLikelyWinner?(): Candidate | undefined;
  tryOut(candidate: Candidate): Promise<boolean>;
}

export function searchCandidates(
  evaluator: Evaluator,
  test: MarginTest,
  mostTries = Infinity,
): Promise<Standing<Candidate>> {
  const { isExhaustive, candidates } = evaluator;
  let confirmations = 0;
  const machines: Machines<Candidate> = {
    standing() {
      const rivals: Candidate[] = [];
      const best = byCost(evaluator, candidates.filter(isAlive)).find((each) => {
        const isNew = !isExhaustive && !each.screened && !test.hasRun(each);
        if ((isNew && pruneHopeless(evaluator, each)) || test.rulesOut(each)) return false;
        if (!test.hasRun(each)) rivals.push(each);
        return test.hasRun(each);
      });
      if (isExhaustive) return { best, rivals: rivals.slice(0, 1) };

      // This only orders the confirmations. The bounds still decide when the search ends.
      const likely = best?.status === null && rivals.length === 0 && test.pickLikelyWinner?.();
      if (likely && likely.status === null) return { best: likely, rivals };
      return { best, rivals, favourite: test.pickFavourite(rivals) };
    },
    tryOut: (candidate) => test.tryOut(candidate),
    async confirm(candidate) {
      if (candidate.status === 'passed') return;
      if (confirmations++ >= MOST_CONFIRMATIONS)
        return decide(
          candidate,
          'undecided',
          'the search stopped before it reached this candidate',
        );
      await evaluator.screen([candidate]);
      await confirm(evaluator, [candidate]);
      await pruneByEvents(evaluator, candidate);
    },
  };
  return searchMachine(machines, isExhaustive ? Infinity : mostTries);
}

/** Searches without a margin: a candidate only has to meet the requirements today. */
export async function searchCheapest(evaluator: Evaluator): Promise<void> {
  pruneUnfit(evaluator);
  if (evaluator.isExhaustive) {
    await evaluator.screen(evaluator.open);
    await evaluator.runFailures(evaluator.open);
    return confirm(evaluator, evaluator.open);
  }
  if (evaluator.needsFailure) await pruneTopologies(evaluator);
  await searchCandidates(evaluator, {
    hasRun: ({ screened }) => screened !== undefined,
    rulesOut: () => false,
    pickFavourite: ([cheapest]) => cheapest,
    pickLikelyWinner: () => findLikelyWinner(evaluator),
    async tryOut(candidate) {
      await evaluator.screen([candidate]);
      return isAlive(candidate);
    },
  });
}

/** Prunes a candidate that would be overloaded, or would repeat a relative's clear failure. */
function pruneHopeless({ plan, forecasts }: Evaluator, candidate: Candidate): boolean {
  const reason =
    overloadOf(plan, forecasts, candidate) ?? forecasts.findSharedFailure(candidate, NEAR_MISS);
  if (reason !== null) decide(candidate, 'pruned', reason);
  return reason !== null;
}
