/** Gives the search for a machine the offers of a design, and has the review judge each pick. */

import type { Run } from '../../../scenario/variants.ts';
import { choose, nearestOf } from '../../choose/next.ts';
import type { Offer } from '../../choose/offers.ts';
import { deriveOrThrow, readingOf } from '../../experiments/executor.ts';
import { TRANSACTION_PROFILES } from '../../experiments/instruments/transactions.ts';
import { situationAfter } from '../../review/after-loss.ts';
import type { ReviewOptions } from '../../review/options.ts';
import { type Runs, review } from '../../review/review.ts';
import { longerWarmup } from '../../shortcuts/window.ts';
import type { Simulator } from '../../simulator.ts';
import type { Basis } from '../basis/basis.ts';
import { type Need, orderOf, type Priced } from './appraisal.ts';
import { workerConnectionSeconds } from './connections.ts';
import { expectedReview } from './expected-review.ts';
import { offersLeft } from './offers-left.ts';
import { designRun } from './outline.ts';
import { findSlowRecovery } from './recovery-time.ts';
import { allRequiredLosses } from './required-losses.ts';
import { type Confirmed, evidenceOf, hasMargin, type Trial, trialOf } from './trial.ts';

/** Reviews one offer. Each call reuses the runs of the last. */
type Reviewer = (depth: ReviewOptions['depth']) => Promise<Trial>;

/** For offers that are not bought as they are listed. */
export interface Maker {
  /** Returns plain data that is the same for offers that give the same machine. */
  specify(need: Need, offer: Offer): unknown;
  build(candidate: Priced): Promise<Priced>;
}

const AS_LISTED: Maker = {
  specify: (_, offer) => offer,
  build: async (candidate) => candidate,
};

/** Searches from `chosen` on, and keeps the nearest offer if none passes. Throws `CannotStudy`. */
export async function confirmOffer(
  chosen: Priced,
  basis: Basis,
  simulator: Simulator,
  maker = AS_LISTED,
): Promise<Confirmed> {
  // If the first machine meets the RTO, so must every one that replaces it.
  const isRecoveryJudged = findSlowRecovery(chosen) === null;
  const first = { ...chosen, need: { ...chosen.need, isRecoveryJudged } };
  const trials = new Map<Priced, Trial>();
  const reviewers = new Map<Priced, Reviewer>();
  let latest: Trial | undefined;
  const reviewed = async (candidate: Priced, depth: ReviewOptions['depth']): Promise<Trial> => {
    const earlier = trials.get(candidate);
    if (earlier?.review.depth === 'confirm') return earlier;
    if (!earlier) {
      const offer = { candidate, expected: await maker.build(candidate) };
      reviewers.set(candidate, reviewerFor(offer, basis, simulator, trials.get(first)?.runs));
    }
    const trial = await reviewers.get(candidate)!(depth);
    // A confirmation of a pass says nothing new about other offers.
    if (!earlier || !hasMargin(earlier) || !hasMargin(trial)) latest = trial;
    trials.set(candidate, trial);
    return trial;
  };

  const candidates = () => offersLeft({ first, trials, latest }, maker.specify, basis.isBuiltIn);
  const shown = () => [...trials].map(([candidate, each]) => ({ candidate, ...evidenceOf(each) }));
  const found = await choose(() => [candidates(), shown()], reviewed);
  const kept = found.chosen ?? nearestOf(candidates().rank, shown(), false) ?? first;
  return { ...(await reviewed(kept, 'confirm')), trials: [...trials.values()] };
}

/** `other` has the runs of another offer, whose profiles of the transactions are reused. */
function reviewerFor(
  offer: Pick<Trial, 'candidate' | 'expected'>,
  basis: Basis,
  simulator: Simulator,
  other?: Runs,
): Reviewer {
  const { expected } = offer;
  const { need } = expected;
  const { seed, defaultLimit, everyJob: jobs } = basis;
  const built = new Map<Run, ReturnType<typeof builtOn>>();
  let earlier: Runs | undefined;
  return async (depth) => {
    const { whole, ...workload } = await basis.windows();
    const windows = [...workload.peaks.map(({ run }) => run), workload.mean];
    const build = (template: Run) =>
      built.getOrInsertComputed(template, async () => {
        const seconds = windows.includes(template) ? workerConnectionSeconds(expected) : 0;
        const warmed = await deriveOrThrow(simulator, template, longerWarmup(template, seconds));
        return builtOn(expected, warmed, basis, simulator);
      });
    const { run, notes } = await build(whole);
    const transactions =
      workload.transactions ??
      (earlier ?? other)?.given.transactions ??
      (await readingOf(simulator, TRANSACTION_PROFILES, run, null));
    const place = async (template: Run) => (await build(template)).run;
    const known = { ...workload, transactions, jobs, place };
    const losses = {
      rows: allRequiredLosses(need),
      isExact: expectedReview(need).isExact,
      peaks: expected.peaks,
      leftBy: situationAfter,
    };
    const asked = { depth, seed, recovery: false, sparesCycles: !basis.isBesideFile };
    const options = { ...asked, defaultLimit, known, losses, margin: need.margin };
    const reviewed = await review(run, options, simulator, earlier);
    earlier = reviewed.runs;
    return trialOf({ ...offer, notes, ...reviewed }, basis);
  };
}

/** Applies a design with its chosen machine to `template`. */
export function builtOn(on: Priced, template: Run, basis: Basis, simulator: Simulator) {
  return designRun(template, on.need.outline.parts, basis, orderOf(on), simulator);
}
