/** Gives the search for a machine the offers of a design, and runs those that it picks. */

import { findInstance } from '../../../hardware/presets/instances.ts';
import { lastingRate } from '../../../hardware/presets/volume.ts';
import { requirementOf } from '../../../run/requirements.ts';
import type { Run } from '../../../scenario/variants.ts';
import { mapValues } from '../../baseline/scenario-copies.ts';
import { eventsBehind } from '../../choose/common/deciding-events.ts';
import { type Machines, type Standing, searchMachine } from '../../choose/common/machine-search.ts';
import { sharesFailure } from '../../choose/common/pruning.ts';
import { rankMachines } from '../../choose/common/ranking.ts';
import type { Offer } from '../../choose/offers.ts';
import { deriveOrThrow, samplesOf } from '../../experiments/executor.ts';
import { statedChecks, withSurvivors } from '../../review/after-loss.ts';
import { runEveryJob } from '../../review/every-job.ts';
import { findSaturation } from '../../review/jobs.ts';
import { RUN_TOLERANCE, SURE_SHARE } from '../../review/margin.ts';
import { cyclesAfter } from '../../review/write-back.ts';
import { longerWarmup } from '../../shortcuts/window.ts';
import type { Sample, Simulator } from '../../simulator.ts';
import type { Judgement } from '../../verdicts/judge.ts';
import { judge, missedOf } from '../../verdicts/judge.ts';
import { NEAR_MISS } from '../../verdicts/noise.ts';
import { unsustained } from '../../verdicts/overload.ts';
import { type Checks, typicalRuns, typicalWindows } from '../../verdicts/seeds.ts';
import type { Basis } from '../basis/basis.ts';
import type { Appraisal, Need, Priced } from './appraisal.ts';
import { appraise, orderOf, priced } from './appraisal.ts';
import { cheapestOffer, chooseOffer, offersFor, priceOf } from './choose.ts';
import { workerConnectionSeconds } from './connections.ts';
import { correctedNeed, withTolerance } from './correction.ts';
import { designRun } from './outline.ts';
import { findSlowRecovery } from './recovery-time.ts';
import { requiredLosses } from './required-losses.ts';
import { runWorstSurvivors, type SurvivorsRun, simulatedStates } from './surviving-run.ts';

/** One offer with its run at each peak. */
export interface Trial {
  /** The estimate by which it was chosen, and the same after the runs have corrected it. */
  readonly expected: Priced;
  readonly corrected: Priced;
  readonly windows: readonly Sample[];
  /** Its runs from a steady start, at the peaks where write-back may break a stated limit. */
  readonly cycles: readonly Sample[];
  /** Whether only those runs have missed a check. */
  readonly isStalled?: boolean;
  /** Why it does not carry the load; null if it does. */
  readonly overload: string | null;
  /** The stated checks that it has missed. */
  readonly missed: readonly Judgement[];
  /** The results by seed of each stated check that is close to its limit. */
  readonly close: readonly Checks[];
  /** The checks that hold at the peaks, but not in the whole scenario. */
  readonly unmetWithJobs?: readonly Judgement[];
  /** The run of the slowest state that it must survive, if it has had one. */
  readonly survivors?: SurvivorsRun | null;
  /** Why it fails in a state that it must survive, although it carries the peak. */
  readonly missAfterLoss?: string | undefined;
  /** The events through which it has failed. */
  readonly events: readonly string[];
  readonly notes: readonly string[];
}

export interface Confirmed extends Trial {
  /** Its run at the mean load, whose bill stands for a month. */
  readonly billed: Sample;
  /** In the order in which they ran. */
  readonly trials: readonly Trial[];
}

/** The estimator is fitted to the built-in workloads, so they need fewer runs than a user's own. */
const MOST_TRIALS = { builtIn: 4, own: 8 };
/** With a built-in workload, an offer that has passed yields only to this share of its bill. */
const WORTH_A_RUN = 0.9;
/**
 * A search has few runs, so after a stall it tries only disks with over this many times the IOPS.
 */
const FASTER = 1.5;

/** Throws `CannotStudy` and `CannotWire`. */
export async function confirmOffer(
  chosen: Priced,
  basis: Basis,
  simulator: Simulator,
): Promise<Confirmed> {
  // If the first machine meets the RTO, so must every one that replaces it.
  const isRecoveryJudged = findSlowRecovery(chosen) === null;
  const first = { ...chosen, need: { ...chosen.need, isRecoveryJudged } };
  const tried = new Map<Priced, Trial>();
  let latest: Trial | undefined;
  const machines: Machines<Priced> = {
    standing: () =>
      latest
        ? standingOf(latest, [...tried.values()], basis)
        : { best: undefined, rivals: [first] },
    async tryOut(offer) {
      latest = await withWriteBack(await tryOut(offer, basis, simulator), basis, simulator);
      tried.set(offer, latest);
      return hasMargin(latest);
    },
    async confirm(offer) {
      const whole = await withJobs(tried.get(offer)!, basis, simulator);
      const trial = await withLosses(whole, basis, simulator);
      tried.set(offer, trial);
      if (trial.missAfterLoss) latest = trial;
    },
  };
  const { best } = await searchMachine(machines, MOST_TRIALS[basis.isBuiltIn ? 'builtIn' : 'own']);
  const carrying = [...tried.values()].filter(({ overload }) => overload === null);
  const meeting = best ? [] : carrying.filter(({ missed }) => missed.length === 0);
  const thin = meeting.findLast(({ missAfterLoss }) => !missAfterLoss)?.expected;
  if (thin) await machines.confirm(thin);
  const trials = [...tried.values()];
  const nearest = cheapestOf(meeting) ?? cheapestOf(carrying) ?? trials.at(-1)!;
  const kept = tried.get(best ?? thin ?? nearest.expected)!;
  const { mean } = await basis.windows();
  const [billed] = mean
    ? (await runsOn(kept.expected, [mean], basis, simulator)).samples
    : kept.windows;
  return { ...kept, billed: billed!, trials };
}

/** Ranks the offers by the estimate that the latest trial has corrected. */
function standingOf(latest: Trial, trials: readonly Trial[], basis: Basis): Standing<Priced> {
  const { need, shortfall } = latest.corrected;
  const passed = cheapestOf(trials.filter(hasMargin));
  const unexplained = trials.filter((each) => !hasMargin(each) && !each.corrected.shortfall).length;
  const isTried = (offer: Offer) =>
    trials.some(({ expected }) => JSON.stringify(expected.offer) === JSON.stringify(offer));
  const isRuledOut = (offer: Offer) =>
    isTried(offer) || trials.some((trial) => rulesOut(trial, offer));
  if (passed === undefined) {
    const isExplained = shortfall !== null || latest.isStalled;
    const expected = isExplained ? cheapestOffer(need, isRuledOut) : null;
    const next =
      expected ??
      (shortfall ? chooseOffer(need) : unexplained === 1 && ampleOffer(latest.corrected));
    return { best: undefined, rivals: next && !isTried(next.offer) ? [next] : [] };
  }
  if (unexplained > 0) return { best: passed.expected, rivals: [] };
  const bar =
    (basis.isBuiltIn ? WORTH_A_RUN : 1) * priced(appraise(need, passed.expected.offer)).monthly;
  const cheaperFor = (assumed: Need) => {
    const found = cheapestOffer(assumed, isRuledOut);
    return found && found.monthly < bar ? priced(appraise(need, found.offer)) : undefined;
  };
  const favourite = cheaperFor(need);
  const rival = favourite ?? (basis.isBuiltIn ? undefined : cheaperFor(lenient(need)));
  return { best: passed.expected, rivals: rival ? [rival] : [], favourite };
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
    return { estimate, reference: { sample: trial.windows[peak]!, fitted: peaks[peak]! } };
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

/** Adds the outcome in the steady state to a trial whose windows have passed. */
async function withWriteBack(trial: Trial, basis: Basis, simulator: Simulator): Promise<Trial> {
  if (trial.overload !== null || trial.missed.length > 0) return trial;
  const { seed } = basis;
  const first = await cyclesAfter(trial.windows, simulator, seed);
  if (first.length === 0) return trial;

  const slo = statedChecks(basis);
  const { samples: cycles, close } = await typicalRuns({ slo, seed }, first, simulator);
  const peaks = [...trial.windows, ...cycles];
  const missed = missedOf(slo.map((check) => judge(requirementOf(check), { peaks })));
  const steady = { ...trial, cycles, close: [...trial.close, ...close] };
  if (missed.length === 0) return steady;
  return { ...steady, missed, isStalled: true, events: eventsBehind(cycles) };
}

/** Adds the outcome of the whole scenario to a trial that has passed at its peaks. */
async function withJobs(trial: Trial, basis: Basis, simulator: Simulator): Promise<Trial> {
  const { everyJob, seed } = basis;
  if (everyJob.open.length === 0 && everyJob.clocks.every(({ load }) => load === null))
    return trial;
  const place = async (run: Run) => (await builtOn(trial.expected, run, basis, simulator)).run;
  const { unmet, dropped, events } = await runEveryJob(
    everyJob,
    simulator,
    seed,
    trial.windows,
    place,
  );
  const missed = missedOf(unmet).filter(
    ({ text }) => !basis.isMachineNamed || text !== basis.defaultLimit,
  );
  const isSlow = missed.some(({ text }) => text === basis.defaultLimit);
  const overload = isSlow ? `it misses ${basis.defaultLimit}` : dropped;
  return { ...trial, overload, missed, unmetWithJobs: unmet, events };
}

/** Adds the states that a design must survive to a trial that has passed in the healthy one. */
async function withLosses(trial: Trial, basis: Basis, simulator: Simulator): Promise<Trial> {
  if (trial.overload !== null || trial.missed.length > 0) return trial;
  const survivors = await runWorstSurvivors(trial, basis, simulator);
  const { need, offer } = trial.corrected;
  const states = simulatedStates({ ...trial, survivors });
  const [missAfterLoss] = requiredLosses(need).flatMap(
    (row) => withSurvivors(row, trial.corrected, states).afterwards?.miss ?? [],
  );
  if (!survivors?.miss) return { ...trial, survivors, missAfterLoss };

  // A correction by which no machine passes is not kept, so that a larger one can disprove it.
  const { key, latencyFactors } = survivors;
  const factorsAfterLoss = new Map(need.factorsAfterLoss).set(key, latencyFactors);
  const wiser = { ...need, factorsAfterLoss };
  const corrected = cheapestOffer(wiser) ? priced(appraise(wiser, offer)) : trial.corrected;
  return { ...trial, corrected, survivors, missAfterLoss };
}

/** The runs have judged the latency, so the estimate's opinion of it no longer counts. */
export function hasMargin({ overload, missed, missAfterLoss, corrected }: Trial): boolean {
  const { shortfall } = corrected;
  const hasFailed = overload !== null || missed.length > 0 || missAfterLoss !== undefined;
  return !hasFailed && (!shortfall || shortfall.kind === 'latency');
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
  const found = cheapestOffer(doubledNeed(tried));
  if (found === null) return null;
  const latencyOf = ({ busiest }: Appraisal) => busiest.latency.all?.mean ?? 0;
  const offers = offersFor(need, findInstance(found.offer.instance ?? ''), true);
  const quickest = [found.offer, ...offers]
    .map((offer) => appraise(need, offer))
    .reduce((a, b) => (!b.shortfall && latencyOf(b) < WORTH_A_RUN * latencyOf(a) ? b : a));
  return priced(quickest);
}

function doubledNeed({ need, machine }: Priced): Need {
  const instances = need.instances.filter(
    (each) =>
      each &&
      !each.cpuCredits &&
      each.vcpus >= 2 * machine.cores &&
      each.memoryBytes >= 2 * machine.memoryBytes,
  );
  return { ...need, instances };
}

/** Applies a design with its chosen machine to `template`. */
export function builtOn(on: Priced, template: Run, basis: Basis, simulator: Simulator) {
  return designRun(template, on.need.outline.parts, basis, orderOf(on), simulator);
}

async function runsOn(on: Priced, templates: readonly Run[], basis: Basis, simulator: Simulator) {
  const built: { run: Run; notes: string[] }[] = [];
  for (const template of templates) {
    const warmup = longerWarmup(template, workerConnectionSeconds(on));
    const window = await deriveOrThrow(simulator, template, warmup);
    built.push(await builtOn(on, window, basis, simulator));
  }
  const runs = built.map(({ run }) => run);
  return { samples: await samplesOf(simulator, runs, basis.seed), notes: built[0]?.notes ?? [] };
}

async function tryOut(expected: Priced, basis: Basis, simulator: Simulator): Promise<Trial> {
  const { peaks } = await basis.windows();
  const templates = peaks.map(({ run }) => run);
  const { samples, notes } = await runsOn(expected, templates, basis, simulator);
  const { seed } = basis;
  const slo = statedChecks(basis);
  const { samples: windows, close } = await typicalWindows({ slo, seed }, samples, simulator);
  const stated = basis.checks.map((check) => judge(requirementOf(check), { peaks: windows }));
  // An implied limit on errors is a total over the first window.
  const implied = peaks.flatMap(({ implied: checks }, i) =>
    checks.map((check) => judge(requirementOf(check), { whole: samples[i] })),
  );
  const isDefault = ({ text }: Judgement) => text === basis.defaultLimit;
  const assumed = basis.isMachineNamed ? [] : stated.filter(isDefault);
  const [overload = await findSaturation(simulator, expected.need.margin, seed, windows)] = [
    // A run leaves out the idle connections, so it cannot show that they are rejected.
    ...(basis.connections && expected.shortfall?.kind === 'connections'
      ? [expected.shortfall.text]
      : []),
    ...windows.flatMap((each) => unsustained(each) ?? []),
    ...missedOf([...implied, ...assumed]).map(({ text }) => `it misses ${text}`),
  ];
  const missed = missedOf(stated).filter((each) => !isDefault(each));
  const need = correctedNeed(expected, windows, missedOf(stated).length > 0);
  const found = appraise(need, expected.offer);
  const corrected = priced(basis.isBuiltIn && !expected.shortfall ? withTolerance(found) : found);
  const events = eventsBehind(windows);
  return { expected, corrected, windows, cycles: [], overload, missed, close, notes, events };
}

/** Whether an offer's disk would end a burst of writes clearly sooner than the one that stalled. */
export function hasFasterDisk(offer: Appraisal, stalled: Appraisal): boolean {
  const iopsOf = ({ machine }: Appraisal): number => lastingRate(machine.disk, 'operations');
  return iopsOf(offer) > FASTER * iopsOf(stalled);
}
