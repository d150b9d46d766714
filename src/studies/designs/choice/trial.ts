/** Reads from the review of an offer what the search needs, and corrects the estimate by it. */

import { requirementOf, requirementsOf } from '../../../run/requirements.ts';
import { eventsBehind } from '../../choose/common/deciding-events.ts';
import { type Evidence, meaningOf } from '../../choose/next.ts';
import {
  describeMiss,
  isAboutServing,
  type SimulatedState,
  situationAfter,
  statedChecks,
  withSurvivors,
} from '../../review/after-loss.ts';
import { latencyFactorsOf, p99Of } from '../../review/latency.ts';
import { judgeLoad } from '../../review/load.ts';
import { estimateOf } from '../../review/recovery/surviving-run.ts';
import type { Review } from '../../review/result.ts';
import type { Runs } from '../../review/review.ts';
import { servingKey } from '../../review/surviving-state.ts';
import { overloadOf } from '../../review/verdict.ts';
import { cyclesIn } from '../../review/write-back.ts';
import type { Sample } from '../../simulator.ts';
import { type Judgement, judge, missedOf, undecidedOf } from '../../verdicts/judge.ts';
import { unsustained } from '../../verdicts/overload.ts';
import type { Basis } from '../basis/basis.ts';
import { appraise, type Priced, priced } from './appraisal.ts';
import { cheapestOffer } from './choose.ts';
import { correctedNeed, withTolerance } from './correction.ts';
import { requiredLosses } from './required-losses.ts';

/** An offer with its review. */
export interface ReviewedOffer {
  /** The offer as the search lists it. */
  readonly candidate: Priced;
  /** The estimate of the machine that was built for it. */
  readonly expected: Priced;
  readonly review: Review;
  readonly runs: Runs;
  /** Guesses and adjustments of the wiring. */
  readonly notes: readonly string[];
}

export interface Trial extends ReviewedOffer {
  /** The estimate after the runs have corrected it. */
  readonly corrected: Priced;
  /** Why it does not carry the load; null if it does. */
  readonly overload: string | null;
  /** The stated checks that it has missed, and the crashes of its servers. */
  readonly missed: readonly Judgement[];
  /** Whether its windows pass, but a run from a steady start misses a check or falls behind. */
  readonly isStalled: boolean;
  /** Whether a screening leaves a stated check open. After that, it is reported as undecided. */
  readonly isOpen: boolean;
  /** Why it fails in a state that it must survive, although it carries the peak. */
  readonly missAfterLoss?: string | undefined;
  /** The events through which it has failed. */
  readonly events: readonly string[];
}

export interface Confirmed extends Trial {
  /** In the order in which they ran. */
  readonly trials: readonly Trial[];
}

export function trialOf(offer: ReviewedOffer, basis: Basis): Trial {
  const { expected, review, runs } = offer;
  const { windows, jobs } = runs;
  const missedIn = (peaks: readonly Sample[]) =>
    missedOf(basis.checks.map((check) => judge(requirementOf(check), { peaks })));
  const isDefault = ({ text }: Judgement) => text === basis.defaultLimit;
  const atPeaks = missedIn(windows);
  const assumed = basis.isMachineNamed ? [] : [...atPeaks, ...jobs.unmet].filter(isDefault);
  // A run leaves out the idle connections, so it cannot show that they are rejected.
  const rejection = basis.connections && expected.shortfall?.kind === 'connections';
  const overloadIn = (found: Review) =>
    (rejection ? expected.shortfall.text : overloadOf(found, expected.need.margin)) ??
    describeMiss(missedOf([...review.implied, ...assumed]));
  const overload = overloadIn(review);

  const stated = statedChecks(basis).map((check) => judgeLoad(requirementOf(check), runs));
  const cycles = cyclesIn(runs);
  const passes = (samples: readonly Sample[]) =>
    missedIn(samples).every(isDefault) && samples.every((each) => unsustained(each) === null);
  // The review's own overload may be that of a cycle.
  const isOfCycle = cycles.some((each) => unsustained(each) !== null);
  const windowsPass =
    passes(windows) && overloadIn(isOfCycle ? { ...review, overload: null } : review) === null;
  const isStalled = windowsPass && !passes([...windows, ...cycles]);
  const found = appraise(correctedNeed(expected, windows, atPeaks.length > 0), expected.offer);
  const events = eventsBehind(isStalled ? cycles : windows);
  const trial: Trial = {
    ...offer,
    corrected: priced(basis.isBuiltIn && !expected.shortfall ? withTolerance(found) : found),
    overload,
    missed: missedOf([...stated, ...unstatedChecks(offer)]),
    isStalled,
    isOpen: review.depth === 'screen' && undecidedOf(stated).length > 0,
    events: isStalled || atPeaks.length > 0 || jobs.events.length === 0 ? events : jobs.events,
  };
  const carries = overload === null && trial.missed.length === 0;
  return carries && review.depth === 'confirm' ? judgeAfterLoss(trial) : trial;
}

/** Returns the checks that a review has added to those of the requirements. */
export function unstatedChecks({ review, runs }: ReviewedOffer): Judgement[] {
  return review.checks.slice(requirementsOf(runs.given.run.scenario).length);
}

/** Judges the states that a design must survive, and corrects the estimate of one that has run. */
function judgeAfterLoss(trial: Trial): Trial {
  const { need, offer, peaks } = trial.corrected;
  const states = simulatedStates(trial);
  const [missAfterLoss] = requiredLosses(need).flatMap(
    (row) => withSurvivors(row, trial.corrected, states).afterwards?.miss ?? [],
  );
  const { survivors } = trial.runs;
  const healthy = survivors && peaks[survivors.peak];
  if (!survivors?.miss || !healthy) return { ...trial, missAfterLoss };

  // A correction by which no machine passes is not kept, so that a larger one can disprove it.
  const after = estimateOf(situationAfter(survivors.loss, healthy.situation));
  const factors = latencyFactorsOf(survivors.samples, after, true);
  const factorsAfterLoss = new Map(need.factorsAfterLoss).set(survivors.key, factors);
  const wiser = { ...need, factorsAfterLoss };
  const corrected = cheapestOffer(wiser) ? priced(appraise(wiser, offer)) : trial.corrected;
  return { ...trial, corrected, missAfterLoss };
}

/**
 * Reduces a trial to the evidence by which the search chooses. The corrected estimate judges the
 * margin, but the runs have judged the latency.
 */
export function evidenceOf(trial: Trial): Evidence {
  const { shortfall } = trial.corrected;
  const isShort = shortfall !== null && shortfall.kind !== 'latency';
  return {
    depth: trial.review.depth,
    isOverloaded: trial.overload !== null,
    missed: trial.missed,
    excess: isShort ? shortfall.factor : 0,
    isOpen: trial.isOpen,
    isRuledOut: isShort,
    failsAfterLoss: trial.missAfterLoss !== undefined,
    isExpected: shortfall === null,
  };
}

export function hasMargin(trial: Trial): boolean {
  return meaningOf(evidenceOf(trial)) === 'passed';
}

/** Returns the states that the runs of a trial have shown. */
export function simulatedStates(trial: Trial): SimulatedState[] {
  const { survivors } = trial.runs;
  return [healthyState(trial), ...(survivors ? [survivors] : [])];
}

/** Returns the outcome of the runs without a failure, for the losses that clients do not notice. */
export function healthyState({ corrected, overload, missed, runs }: Trial): SimulatedState {
  const { situation } = corrected.busiest;
  const serving = corrected.need.checks.filter(isAboutServing).map(({ text }) => text);
  return {
    key: servingKey(situation, situation),
    basis: 'unchanged',
    miss: overload ?? describeMiss(missed.filter(({ text }) => serving.includes(text))),
    p99: p99Of(runs.loaded),
  };
}
