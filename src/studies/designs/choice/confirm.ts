/** Gives the search for a machine the offers of a design, and has the review judge each pick. */

import type { Run } from '../../../scenario/variants.ts';
import { type Machines, searchMachine } from '../../choose/common/machine-search.ts';
import { deriveOrThrow, readingOf } from '../../experiments/executor.ts';
import { TRANSACTION_PROFILES } from '../../experiments/instruments/transactions.ts';
import { situationAfter } from '../../review/after-loss.ts';
import type { ReviewOptions } from '../../review/options.ts';
import { type Runs, review } from '../../review/review.ts';
import { longerWarmup } from '../../shortcuts/window.ts';
import type { Simulator } from '../../simulator.ts';
import type { Basis } from '../basis/basis.ts';
import { orderOf, type Priced } from './appraisal.ts';
import { workerConnectionSeconds } from './connections.ts';
import { expectedReview } from './expected-review.ts';
import { isInconclusive, nearestTrial, standingOf, trialsIn } from './next-try.ts';
import { designRun } from './outline.ts';
import { findSlowRecovery } from './recovery-time.ts';
import { requiredLosses } from './required-losses.ts';
import { type Confirmed, hasMargin, type Trial, trialOf } from './trial.ts';

/** The estimator is fitted to the built-in workloads, so they need fewer runs than a user's own. */
const MOST_TRIALS = { builtIn: 4, own: 8 };

/** Reviews one offer. Each call reuses the runs of the last. */
type Reviewer = (depth: ReviewOptions['depth']) => Promise<Trial>;

/** Throws `CannotStudy` and `CannotWire`. */
export async function confirmOffer(
  chosen: Priced,
  basis: Basis,
  simulator: Simulator,
): Promise<Confirmed> {
  // If the first machine meets the RTO, so must every one that replaces it.
  const isRecoveryJudged = findSlowRecovery(chosen) === null;
  const first = { ...chosen, need: { ...chosen.need, isRecoveryJudged } };
  const history: Trial[] = [];
  const reviewers = new Map<Priced, Reviewer>();
  const reviewerOf = (offer: Priced): Reviewer =>
    reviewers.getOrInsertComputed(offer, () =>
      reviewerFor(offer, basis, simulator, history[0]?.runs),
    );
  const confirm = async (offer: Priced): Promise<Trial> => {
    const known = history.findLast(({ expected }) => expected === offer);
    if (known?.review.depth === 'confirm') return known;
    const trial = await reviewerOf(offer)('confirm');
    history.push(trial);
    return trial;
  };
  const machines: Machines<Priced> = {
    standing: () => standingOf(first, history, basis.isBuiltIn),
    async tryOut(offer) {
      const screened = await reviewerOf(offer)('screen');
      if (isInconclusive(screened, history)) return hasMargin(await confirm(offer));
      history.push(screened);
      return hasMargin(screened);
    },
    confirm: async (offer) => void (await confirm(offer)),
  };
  const { best } = await searchMachine(machines, MOST_TRIALS[basis.isBuiltIn ? 'builtIn' : 'own']);
  const kept = await confirm(best ?? nearestTrial(history)?.expected ?? first);
  return { ...kept, trials: trialsIn(history) };
}

/** `other` has the runs of another offer, whose profiles of the transactions are reused. */
function reviewerFor(expected: Priced, basis: Basis, simulator: Simulator, other?: Runs): Reviewer {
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
      rows: requiredLosses(need),
      isExact: expectedReview(need).isExact,
      peaks: expected.peaks,
      leftBy: situationAfter,
    };
    const asked = { depth, seed, recovery: false, sparesCycles: !basis.isBesideFile };
    const options = { ...asked, defaultLimit, known, losses, margin: need.margin };
    const reviewed = await review(run, options, simulator, earlier);
    earlier = reviewed.runs;
    return trialOf({ expected, notes, ...reviewed }, basis);
  };
}

/** Applies a design with its chosen machine to `template`. */
export function builtOn(on: Priced, template: Run, basis: Basis, simulator: Simulator) {
  return designRun(template, on.need.outline.parts, basis, orderOf(on), simulator);
}
