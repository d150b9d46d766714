/** The rules by which every study chooses among its candidates. Only `choose` runs anything. */

import type { ComparisonResult } from '../../measure/result.ts';
import type { Review } from '../review/result.ts';
import { NEAR_MISS, worstShortfall } from '../verdicts/noise.ts';
import { SUSTAINED } from './implied.ts';

/** A confirmation may lengthen a window, which moves its utilization by less than this factor. */
const NEAR_MARGIN = 1.1;
/** Shortfalls within this factor count as equal, so that the price decides. */
export const SAME_SHORTFALL = 1.05;
/** After this many of its favourites have missed a screening, the estimator no longer chooses. */
const MOST_WRONG_FAVOURITES = 3;

/** What the latest review of a candidate has shown. */
export interface Evidence {
  readonly depth: Review['depth'];
  readonly isOverloaded: boolean;
  readonly missed: readonly ComparisonResult[];
  /** The factor by which it is busier than the margin allows; 0 if it is not. */
  readonly excess: number;
  /** Whether a requirement is undecided. */
  readonly isOpen: boolean;
  /** Whether something speaks against it that no longer run would change. */
  readonly isRuledOut?: boolean;
  readonly failsAfterLoss?: boolean;
  /** Whether the estimator, corrected by this review, still expects it to pass. */
  readonly isExpected?: boolean;
}

export type Trial<Candidate> = Evidence & { readonly candidate: Candidate };

/** A study's candidates, as its estimator sees them after the trials so far. */
export interface Candidates<Candidate> {
  /** Sorts candidates, the cheapest first. */
  rank(some: readonly Candidate[]): Candidate[];
  /** Lists the untried ones that may pass and cost less than `best`, the cheapest first. */
  rivals(best: Candidate | undefined): {
    rivals: readonly Candidate[];
    /** The cheapest of them that is expected to pass. */
    favourite?: Candidate | undefined;
  };
  /** Returns the next size, for a study whose `rivals` may leave it out. */
  larger?(tried: Candidate): Candidate | undefined;
  /** Returns a candidate with plenty of everything, for a study whose `rivals` may list none. */
  ample?(tried: Candidate): Candidate | undefined;
  readonly mostTries: number;
}

export interface Try<Candidate> {
  readonly try: Candidate;
  readonly depth: Review['depth'];
  readonly as: 'favourite' | 'up' | 'larger' | 'ample' | 'down' | 'middle' | 'confirmation';
}

export interface Chosen<Candidate> {
  /** The cheapest that has passed a confirmation. */
  readonly chosen: Candidate | undefined;
  /** Whether the limit on tries has left a rival untried. */
  readonly gaveUp: boolean;
}

/**
 * Says what a review means. A screening is `inconclusive` if it leaves a requirement open, or
 * misses limits by at most the factor `nearMiss`. A `thin` candidate lacks only the margin.
 *
 * A pass by the majority of seeds counts, however close. The model's error is far larger than the
 * noise between seeds, and it only draws a warning too. Dearer hardware may be just as close, and
 * a file passes by the same majority, so a stricter rule would buy what no review asks for.
 */
export function meaningOf(evidence: Evidence, nearMiss = NEAR_MISS) {
  const { depth, isOverloaded, missed, excess, isOpen, isRuledOut, failsAfterLoss } = evidence;
  if (isOverloaded || failsAfterLoss) return 'missed';
  const isNear = !isRuledOut && worstShortfall(missed) <= nearMiss && !isThin(evidence);
  const isInDoubt = missed.length > 0 || excess > 0 || isOpen;
  if (depth === 'screen' && isNear && isInDoubt) return 'inconclusive';
  if (missed.length > 0) return 'missed';
  if (excess > 0 || isRuledOut) return 'thin';
  return isOpen ? 'undecided' : 'passed';
}

/** Whether a candidate is known to be busier than the margin allows. */
export function isThin({ depth, excess }: Evidence): boolean {
  return excess > (depth === 'screen' ? NEAR_MARGIN : 0);
}

/** Whether a candidate has passed, or a confirmation may yet pass it. */
export function mayPass(evidence: Evidence): boolean {
  return ['passed', 'inconclusive'].includes(meaningOf(evidence));
}

export function isUnexplained(evidence: Evidence): boolean {
  return evidence.isExpected === true && !mayPass(evidence);
}

/** Returns the next review to ask for after the `earlier` ones, or else the choice. */
export function next<Candidate>(
  candidates: Candidates<Candidate>,
  trials: readonly Trial<Candidate>[],
  earlier: readonly Try<Candidate>[],
): Try<Candidate> | Chosen<Candidate> {
  const confirm = (each: Candidate) =>
    ({ try: each, depth: 'confirm', as: 'confirmation' }) as const;
  const trialOf = (each?: Candidate) => trials.find(({ candidate }) => candidate === each);
  const tried = (...ways: Try<Candidate>['as'][]) =>
    earlier.filter(({ as }) => ways.includes(as)).map((step) => trialOf(step.try));
  const unexplained = trials.filter(isUnexplained);

  // Once a confirmation has found a miss that screenings overlook, each pass is confirmed at once.
  const latest = trialOf(earlier.at(-1)?.try);
  const isMisled = unexplained.some(({ depth }) => depth === 'confirm');
  if (latest?.depth === 'screen' && mayPass(latest))
    if (isMisled || meaningOf(latest) === 'inconclusive') return confirm(latest.candidate);

  const [best] = candidates.rank(candidatesIn(trials.filter((each) => mayPass(each))));
  const { rivals, favourite } = candidates.rivals(best);
  const wrong = tried('favourite').filter((each) => each?.depth !== 'confirm' && hasFailed(each));
  const trusted = wrong.length < MOST_WRONG_FAVOURITES ? favourite : undefined;
  const screen = (each: Candidate | undefined, as: Try<Candidate>['as']): Try<Candidate>[] =>
    each === undefined ? [] : [{ try: each, depth: 'screen', as }];

  const stepUp = (): Try<Candidate> | undefined => {
    const ever = rivals[Math.min(2 ** tried('up').length, rivals.length) - 1];
    let [step] = [...screen(trusted, 'favourite'), ...screen(ever, 'up')];
    // One ample candidate shows whether any hardware helps against an unexplained miss.
    const [puzzling] = latest && isUnexplained(latest) ? unexplained : [];
    if (!step && puzzling && unexplained.length <= 1 + tried('larger').length)
      [step] = screen(candidates.ample?.(puzzling.candidate), 'ample');
    // After a narrow miss the estimate is too rough to rule out the next size, which gets one try.
    const isDue = latest && isNarrowMiss(latest) && tried('larger').length === 0;
    const [larger] = screen(isDue ? candidates.larger?.(latest.candidate) : undefined, 'larger');
    if (!step || !larger) return step ?? larger;
    return candidates.rank([larger.try, step.try])[0] === larger.try ? larger : step;
  };
  const stepDown = (passed: Candidate): Try<Candidate> | undefined => {
    if (unexplained.length > 0) {
      // The estimator is no guide, so each try halves the rivals between such a miss and the pass.
      const misses = candidatesIn(unexplained);
      const ranked = candidates.rank([...misses, ...rivals, passed]);
      const cheaper = ranked.slice(0, ranked.indexOf(passed));
      const between = cheaper.slice(cheaper.findLastIndex((each) => misses.includes(each)) + 1);
      return screen(between[Math.floor((between.length - 1) / 2)], 'middle')[0];
    }
    // The steps double while they pass.
    const passes = tried('down').length - 1 - tried('down').findLastIndex(hasFailed);
    const lower = rivals[Math.max(0, rivals.length - 2 ** passes)];
    return [...screen(trusted, 'favourite'), ...screen(lower, 'down')][0];
  };

  const step = best === undefined ? stepUp() : stepDown(best);
  const tries = earlier.filter(({ depth }) => depth === 'screen').length;
  if (step && tries < candidates.mostTries) return step;
  if (best !== undefined && trialOf(best)?.depth === 'screen') return confirm(best);
  return { chosen: best, gaveUp: step !== undefined };
}

/** Asks for reviews until `next` has chosen. `look` must show the outcome of each review. */
export async function choose<Candidate>(
  look: () => [Candidates<Candidate>, readonly Trial<Candidate>[]],
  review: (candidate: Candidate, depth: Review['depth']) => Promise<unknown>,
): Promise<Chosen<Candidate>> {
  const earlier: Try<Candidate>[] = [];
  for (;;) {
    const step = next(...look(), earlier);
    if ('chosen' in step) return step;
    await review(step.try, step.depth);
    earlier.push(step);
  }
}

/**
 * Returns the cheapest of the candidates that come nearest to passing. With `weighsMisses`, fewer
 * and smaller misses are worth any price; otherwise nothing is bought for a limit that it misses.
 */
export function nearestOf<Candidate>(
  rank: Candidates<Candidate>['rank'],
  trials: readonly Trial<Candidate>[],
  weighsMisses: boolean,
): Candidate | undefined {
  // `SUSTAINED` only says yes or no, so its shortfall would hide the size of the other misses.
  const hasSize = ({ text }: ComparisonResult) => text !== SUSTAINED;
  const distances: ((trial: Evidence) => number)[] = [
    ({ isOverloaded }) => Number(isOverloaded),
    ({ missed }) => (weighsMisses ? missed.length : Math.sign(missed.length)),
    ({ missed }) => (weighsMisses ? worstShortfall(missed.filter(hasSize)) : 0),
    ({ failsAfterLoss = false }) => Number(failsAfterLoss),
    ({ excess }) => excess,
  ];
  const nearest = distances.reduce((left, distanceOf) => {
    const least = Math.min(...left.map(distanceOf));
    return left.filter((each) => distanceOf(each) <= SAME_SHORTFALL * least);
  }, trials);
  return rank(candidatesIn(nearest))[0];
}

function candidatesIn<Candidate>(trials: readonly Trial<Candidate>[]): Candidate[] {
  return trials.map(({ candidate }) => candidate);
}

/** Whether a tried candidate cannot pass. One that could not be simulated has no trial. */
function hasFailed(trial: Evidence | undefined): boolean {
  return trial === undefined || !mayPass(trial);
}

function isNarrowMiss({ isOverloaded, missed }: Evidence): boolean {
  return !isOverloaded && missed.length > 0 && worstShortfall(missed) <= NEAR_MISS;
}
