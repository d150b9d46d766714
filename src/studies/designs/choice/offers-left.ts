/** Lists the offers of a design that its trials leave in question. It runs nothing. */

import { findInstance, type Instance } from '../../../hardware/presets/instances.ts';
import { lastingRate } from '../../../hardware/presets/volume.ts';
import { mapValues } from '../../baseline/scenario-copies.ts';
import { sharesFailure } from '../../choose/common/pruning.ts';
import { rankMachines } from '../../choose/common/ranking.ts';
import { suitableTypes } from '../../choose/common/suitability.ts';
import { type Candidates, isUnexplained } from '../../choose/next.ts';
import type { Offer } from '../../choose/offers.ts';
import { RUN_TOLERANCE, SURE_SHARE } from '../../review/margin.ts';
import { NEAR_MISS } from '../../verdicts/noise.ts';
import { type Appraisal, appraise, type Need, type Priced, priced } from './appraisal.ts';
import { hasNoMore } from './bounds.ts';
import { bestOn, cheapestOffer, chooseOffer, isSameDisk, offersFor, priceOf } from './choose.ts';
import { evidenceOf, hasMargin, type Trial } from './trial.ts';

/** With a built-in workload, an offer that has passed yields only to this share of its bill. */
const WORTH_A_RUN = 0.9;
/**
 * A search has few runs, so after a stall it tries only disks with over this many times the IOPS.
 */
const FASTER = 1.5;

/** The estimator is fitted to the built-in workloads, so they need fewer runs than a user's own. */
const MOST_TRIES = { builtIn: 4, own: 8 };

interface History {
  readonly first: Priced;
  readonly trials: ReadonlyMap<Priced, Trial>;
  /** The trial that corrects the estimates. */
  readonly latest: Trial | undefined;
}

/** Offers for which `specify` returns equal data are the same machine. */
export function offersLeft(
  history: History,
  specify: (need: Need, offer: Offer) => unknown,
  isBuiltIn: boolean,
): Candidates<Priced> {
  const { first, latest } = history;
  const mostTries = MOST_TRIES[isBuiltIn ? 'builtIn' : 'own'];
  if (!latest) return { rank: () => [], rivals: () => only(first), mostTries };

  const stalls = [...history.trials.values()].filter(({ isStalled }) => isStalled);
  const leastIops = FASTER * Math.max(0, ...stalls.map(({ corrected }) => iopsOf(corrected)));
  // Applies a trial's corrections to the first need, which lists all offers. The trial's own need
  // lists only its machine, if that was built to order.
  const correctedOf = ({ corrected }: Trial): Priced => {
    const { correction, latencyFactors, factorsAfterLoss, margin } = corrected.need;
    const need = { ...first.need, correction, latencyFactors, factorsAfterLoss, margin, leastIops };
    return { ...corrected, need };
  };
  const { need, shortfall } = correctedOf(latest);
  const trials = [...history.trials.values()].map((t) => ({ ...t, corrected: correctedOf(t) }));
  const keyOf = (own: Need, offer: Offer) => JSON.stringify(specify(own, offer));
  const tried = new Set(history.trials.keys().map((each) => keyOf(each.need, each.offer)));
  const isTried = (offer: Offer) => tried.has(keyOf(need, offer));
  const repriced = (each: Priced) =>
    each.need === need ? each : priced(appraise(need, each.offer));
  const untried = (found: Priced | null) => (found && !isTried(found.offer) ? found : undefined);
  const isPuzzling = (each: Trial) => isUnexplained(evidenceOf(each));
  const outBy = (telling: readonly Trial[]) => (offer: Offer) =>
    isTried(offer) || telling.some((trial) => rulesOut(trial, offer));

  const firstToPass = () => {
    const expected = shortfall || latest.isStalled ? cheapestOffer(need, outBy(trials)) : null;
    return only(untried(expected ?? (shortfall && chooseOffer(need))));
  };
  const cheaperThan = (best: Priced) => {
    // The estimate cannot tell which other offers share a miss that it does not explain.
    const isOut = outBy(trials.filter((each) => each.isStalled || !isPuzzling(each)));
    const bar = (isBuiltIn ? WORTH_A_RUN : 1) * repriced(best).monthly;
    const isWorthIt = ({ monthly, offer }: Priced) => monthly < bar && !isOut(offer);
    if (trials.some(isPuzzling)) return { rivals: offersUpTo(best, need).filter(isWorthIt) };
    const cheaperFor = (assumed: Need) => {
      const found = cheapestOffer(assumed, isOut);
      return found && found.monthly < bar ? repriced(found) : undefined;
    };
    const favourite = cheaperFor(need);
    const rival = favourite ?? (isBuiltIn ? undefined : cheaperFor(lenient(need)));
    return { ...only(rival), favourite };
  };
  return {
    rank: (some) =>
      some.length < 2 ? [...some] : rankMachines(some, (each) => priceOf(repriced(each))),
    rivals: (best) => (best ? cheaperThan(best) : firstToPass()),
    larger: (each) => untried(nextSize(correctedOf(history.trials.get(each)!))),
    ample: (each) => untried(ampleOffer(correctedOf(history.trials.get(each)!))),
    mostTries,
  };
}

function only(favourite: Priced | undefined) {
  return { rivals: favourite ? [favourite] : [], favourite };
}

/**
 * Returns the cheapest type with twice the CPUs and memory and no slower cores, with the same disk.
 * Returns null if there is none, or if it lacks more than speed.
 */
function nextSize(tried: Priced): Priced | null {
  const { need, machine, bill } = tried;
  const own = machine.instance;
  if (!own || bill.sizes !== null) return null;
  const [type] = doubledTypes(tried, suitableTypes(need.current, need.instances))
    .filter((each) => hasNoMore(own, each))
    .toSorted((a, b) => a.hourlyPrice - b.hourlyPrice);
  const offer = type && offersFor(need, type, true).find((each) => isSameDisk(each, tried.offer));
  const found = offer && appraise(need, offer);
  return found && (!found.shortfall || found.shortfall.kind === 'latency') ? priced(found) : null;
}

/**
 * Returns the offers that are expected to pass on a type no dearer than that of `passed`, with its
 * disk or with their cheapest one, in order of cost.
 */
function offersUpTo(passed: Priced, need: Need): Priced[] {
  const most = findInstance(passed.offer.instance ?? '')?.hourlyPrice ?? 0;
  const types = suitableTypes(need.current, need.instances).filter(
    (type) => type && type.hourlyPrice <= most,
  );
  const all = types.flatMap((type) => {
    const alike = offersFor(need, type, true).find((each) => isSameDisk(each, passed.offer));
    const cheapest = bestOn(need, type);
    const isOther = alike && !(cheapest && isSameDisk(alike, cheapest.offer));
    return [cheapest ?? [], isOther ? appraise(need, alike) : []].flat();
  });
  const sufficient = all.filter(({ shortfall }) => shortfall === null);
  return sufficient.map(priced).toSorted((a, b) => a.monthly - b.monthly);
}

function rulesOut(trial: Trial, offer: Offer): boolean {
  const { need, peaks, bill, shortfall, offer: tried } = trial.corrected;
  // A resized server follows the load.
  if (hasMargin(trial) || bill.sizes !== null) return false;
  if (trial.missAfterLoss) return false;
  if (trial.isStalled) return !hasFasterDisk(appraise(need, offer), trial.corrected);
  // Another disk does not help a CPU that lacks the margin only in the corrected estimate.
  if (shortfall?.kind === 'cpu' && !tried.coordinator && tried.instance === offer.instance)
    return true;
  const forecasts = appraise(need, offer).peaks.map((estimate, peak) => {
    return { estimate, reference: { sample: trial.runs.windows[peak]!, fitted: peaks[peak]! } };
  });
  const mostUtilization = need.margin.cpu * (need.margin.isStated ? 1 : RUN_TOLERANCE);
  const failure = { slo: need.checks, missed: trial.missed, mostUtilization };
  return sharesFailure(failure, forecasts);
}

/** Returns a need that rules out only the offers which clearly fall short. */
function lenient(need: Need): Need {
  const { cpu, disk } = need.margin;
  const margin = { ...need.margin, cpu: cpu / SURE_SHARE, disk: disk / SURE_SHARE };
  return { ...need, margin, latencyFactors: mapValues(need.latencyFactors, (f) => f / NEAR_MISS) };
}

/**
 * Returns an offer with twice the CPUs and memory and the quickest disk. It shows whether hardware
 * helps against a miss that the estimator cannot explain.
 */
function ampleOffer(tried: Priced): Priced | null {
  const { need } = tried;
  const found = cheapestOffer({ ...need, instances: doubledTypes(tried, need.instances) });
  if (found === null) return null;
  const latencyOf = ({ busiest }: Appraisal) => busiest.latency.all?.mean ?? 0;
  const offers = offersFor(need, findInstance(found.offer.instance ?? ''), true);
  const quickest = [found.offer, ...offers]
    .map((offer) => appraise(need, offer))
    .reduce((a, b) => (!b.shortfall && latencyOf(b) < WORTH_A_RUN * latencyOf(a) ? b : a));
  return priced(quickest);
}

function doubledTypes({ machine }: Priced, types: Need['instances']): Instance[] {
  return types.filter(
    (each): each is Instance =>
      each !== null &&
      !each.cpuCredits &&
      each.vcpus >= 2 * machine.cores &&
      each.memoryBytes >= 2 * machine.memoryBytes,
  );
}

/**
 * Whether an offer's disk would end a burst of writes clearly sooner than the one that stalled.
 * A server to buy is listed with the fastest drives, and `leastIops` decides which it gets.
 */
function hasFasterDisk(offer: Appraisal, stalled: Appraisal): boolean {
  return iopsOf(offer) > FASTER * iopsOf(stalled);
}

function iopsOf({ machine }: Appraisal): number {
  return lastingRate(machine.disk, 'operations');
}
