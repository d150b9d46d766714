/**
 * Decides from the trials of a design which offer to try next, and which to keep. It runs nothing.
 * A `history` has every trial in order, so an offer that was confirmed later appears twice.
 */

import { findInstance, type Instance } from '../../../hardware/presets/instances.ts';
import { lastingRate } from '../../../hardware/presets/volume.ts';
import { mapValues } from '../../baseline/scenario-copies.ts';
import type { Standing } from '../../choose/common/machine-search.ts';
import { sharesFailure } from '../../choose/common/pruning.ts';
import { rankMachines } from '../../choose/common/ranking.ts';
import { suitableTypes } from '../../choose/common/suitability.ts';
import type { Offer } from '../../choose/offers.ts';
import { RUN_TOLERANCE, SURE_SHARE } from '../../review/margin.ts';
import { NEAR_MISS, worstShortfall } from '../../verdicts/noise.ts';
import { type Appraisal, appraise, type Need, type Priced, priced } from './appraisal.ts';
import { hasNoMore } from './bounds.ts';
import { bestOn, cheapestOffer, chooseOffer, isSameDisk, offersFor, priceOf } from './choose.ts';
import { hasMargin, type Trial } from './trial.ts';

/** With a built-in workload, an offer that has passed yields only to this share of its bill. */
const WORTH_A_RUN = 0.9;
/**
 * A search has few runs, so after a stall it tries only disks with over this many times the IOPS.
 */
const FASTER = 1.5;

/** Returns the last trial of each offer, in the order in which the offers first ran. */
export function trialsIn(history: readonly Trial[]): Trial[] {
  return [...new Map(history.map((each) => [each.expected, each])).values()];
}

/** Ranks the offers by the estimate that the latest trial has corrected. */
export function standingOf(
  first: Priced,
  history: readonly Trial[],
  isBuiltIn: boolean,
): Standing<Priced> {
  // A confirmation that passes says nothing new about other offers.
  const latest = history.findLast(
    (trial) => !hasMargin(trial) || history.find((t) => t.expected === trial.expected) === trial,
  );
  if (latest === undefined) return { best: undefined, rivals: [first] };

  const trials = trialsIn(history);
  const { need, shortfall } = latest.corrected;
  const passed = cheapestOf(trials.filter(hasMargin));
  const unexplained = trials.filter(isUnexplained);
  const isTried = (offer: Offer) =>
    trials.some(({ expected }) => JSON.stringify(expected.offer) === JSON.stringify(offer));
  // The estimate cannot tell which other offers share a miss that it does not explain.
  const telling = trials.filter((each) => !passed || each.isStalled || !isUnexplained(each));
  const isRuledOut = (offer: Offer) =>
    isTried(offer) || telling.some((trial) => rulesOut(trial, offer));
  if (passed === undefined) {
    const larger = trials.filter(isNarrowMiss).flatMap((each) => nextSize(each.corrected) ?? []);
    const hasTriedLarger = larger.some(({ offer }) => isTried(offer));
    const [puzzling] = unexplained.length <= (hasTriedLarger ? 2 : 1) ? unexplained : [];
    const isExplained = shortfall !== null || latest.isStalled;
    const expected = isExplained ? cheapestOffer(need, isRuledOut) : null;
    const next =
      expected ?? (shortfall ? chooseOffer(need) : puzzling && ampleOffer(puzzling.corrected));
    // After a narrow miss the estimate is too rough to rule out the next size, which gets one try.
    const step = isNarrowMiss(latest) && !hasTriedLarger ? nextSize(latest.corrected) : null;
    const untried = [next, step].flatMap((each) => (each && !isTried(each.offer) ? each : []));
    const rivals = untried.toSorted((a, b) => a.monthly - b.monthly).slice(0, 1);
    return { best: undefined, rivals };
  }

  const best = passed.expected;
  const billOf = ({ expected }: Trial) => priced(appraise(need, expected.offer)).monthly;
  const bar = (isBuiltIn ? WORTH_A_RUN : 1) * billOf(passed);
  if (unexplained.length > 0) {
    // Each try halves the offers between such a miss and the pass.
    const least = Math.max(0, ...unexplained.map(billOf).filter((each) => each < billOf(passed)));
    const between = offersUpTo(best, need).filter(
      ({ monthly, offer }) => monthly > least && monthly < bar && !isRuledOut(offer),
    );
    const middle = between[Math.floor((between.length - 1) / 2)];
    return { best, rivals: middle ? [middle] : [] };
  }
  const cheaperFor = (assumed: Need) => {
    const found = cheapestOffer(assumed, isRuledOut);
    return found && found.monthly < bar ? priced(appraise(need, found.offer)) : undefined;
  };
  const favourite = cheaperFor(need);
  const rival = favourite ?? (isBuiltIn ? undefined : cheaperFor(lenient(need)));
  return { best, rivals: rival ? [rival] : [], favourite };
}

/**
 * Whether an offer must be confirmed before the search goes on: its screening leaves a limit open
 * or misses it narrowly, or screenings have already overlooked a miss.
 */
export function isInconclusive(screened: Trial, history: readonly Trial[]): boolean {
  const { missed, isOpen } = screened;
  if (!hasMargin({ ...screened, missed: [] }) || worstShortfall(missed) > NEAR_MISS) return false;
  const wasMisled = history.some((each) => each.review.depth === 'confirm' && isUnexplained(each));
  return missed.length > 0 || isOpen || wasMisled;
}

/** Returns the trial that comes nearest, if none has the margin. */
export function nearestTrial(history: readonly Trial[]): Trial | undefined {
  const trials = trialsIn(history);
  const carrying = trials.filter(({ overload }) => overload === null);
  const meeting = carrying.filter(({ missed }) => missed.length === 0);
  const thin = meeting.findLast(({ missAfterLoss }) => !missAfterLoss);
  return thin ?? cheapestOf(meeting) ?? cheapestOf(carrying) ?? trials.at(-1);
}

/** Whether a trial has failed although even its corrected estimate has the margin. */
function isUnexplained(trial: Trial): boolean {
  return !hasMargin(trial) && trial.corrected.shortfall === null;
}

function isNarrowMiss({ overload, missed }: Trial): boolean {
  return overload === null && missed.length > 0 && worstShortfall(missed) <= NEAR_MISS;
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

function cheapestOf(trials: readonly Trial[]): Trial | undefined {
  return rankMachines(trials, ({ corrected }) => priceOf(corrected))[0];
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

/** Whether an offer's disk would end a burst of writes clearly sooner than the one that stalled. */
function hasFasterDisk(offer: Appraisal, stalled: Appraisal): boolean {
  const iopsOf = ({ machine }: Appraisal): number => lastingRate(machine.disk, 'operations');
  return iopsOf(offer) > FASTER * iopsOf(stalled);
}
