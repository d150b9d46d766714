/** Runs a scenario without a failure, and judges its requirements on load and cost. */

import { toSeconds } from '../../kernel/time.ts';
import type { Metric } from '../../measure/resolve.ts';
import type { Gap } from '../../measure/uncertainty/gaps.ts';
import { SATURATED } from '../../measure/utilization/resources.ts';
import type { CheckRequirement } from '../../run/requirements.ts';
import { requirementOf } from '../../run/requirements.ts';
import { checkedMetrics, isAbout } from '../../scenario/checks/concerns.ts';
import { loadVaries } from '../../scenario/offered-load.ts';
import type { Run } from '../../scenario/variants.ts';
import type { Baseline, Peak } from '../baseline/baseline.ts';
import { meanLoadOf } from '../baseline/mean-load.ts';
import { hasClosedLoop } from '../baseline/rates.ts';
import { conduct, conductOne } from '../experiments/executor.ts';
import { inLockstep } from '../lockstep.ts';
import { hasScheduledEvents } from '../shortcuts/held-peak.ts';
import { warmStart } from '../shortcuts/start.ts';
import type { Sample, Simulator } from '../simulator.ts';
import {
  isFloor,
  isLeftOpen,
  isSteady,
  type Judgement,
  judge,
  missedOf,
  undecided,
} from '../verdicts/judge.ts';
import { droppedLoadOf, unsustained } from '../verdicts/overload.ts';
import { isClose, type Stated, typicalWindows } from '../verdicts/seeds.ts';
import { bottleneck } from '../verdicts/utilization.ts';
import { AddedRuns } from './added-runs.ts';
import { statedChecks } from './after-loss.ts';
import { findSlowBackupLink } from './backup-links.ts';
import type { Clock } from './every-job.ts';
import { type EveryJob, runEveryJob, withEveryJob } from './every-job.ts';
import { billWithJobs, isBilledWhole } from './job-bill.ts';
import { costOfWhole, type JobsOutcome, measureSaturation, RUNS_OF_JOBS } from './jobs.ts';
import type { AddedRun, KnownWorkload, ReviewOptions } from './options.ts';
import type { Review, Saturation } from './result.ts';
import { measureBaseline, placed, stopRuleOf } from './screen.ts';
import { atWorst, loadsAt, type PeakRuns, runPeak } from './windows.ts';
import {
  cyclesAfter,
  cyclesAt,
  lacksWriteBack,
  limitsLeftOpen,
  understatesTail,
} from './write-back.ts';

export interface LoadRuns extends Pick<Review, 'depth' | 'overload' | 'saturations' | 'close'> {
  /** The baseline at the file's own time of day. */
  readonly given: Baseline;
  readonly everyJob: EveryJob;
  readonly peaks: readonly PeakRuns[];
  /** The window of each peak. */
  readonly windows: readonly Sample[];
  /** The runs with the whole load: a window of each peak, and those from a steady start. */
  readonly loaded: readonly Sample[];
  /** Runs from a steady start that only a limit asks for. No figure of the review rests on them. */
  readonly forLimits: readonly Sample[];
  /** The file for its own duration at each clock; none unless that is as short as a window. */
  readonly wholes: readonly Sample[];
  /** The first of those, if it was asked for: it has the scenario's start and invariants. */
  readonly whole: Sample | null;
  /** The run whose bill stands for a month. A confirmation adds the recurring jobs to that. */
  readonly billed: Sample;
  readonly billGaps: readonly Gap[];
  /** The outcome of the whole scenario with its jobs. */
  readonly jobs: JobsOutcome;
  /** The longer windows, the cycles and the whole scenario, with every seed. */
  readonly added: readonly AddedRun[];
}

/** A file with at most this many transactions, or this short, is no longer than a window. */
const SHORT_FILE = { transactions: 4000, seconds: 2 };

/** Reads the windows of a baseline, and bills a stated mean load. Throws `CannotStudy`. */
export async function screenLoad(
  baseline: Baseline,
  simulator: Simulator,
  meanShare?: number,
): Promise<LoadRuns> {
  const { peaks: windows, seed } = baseline;
  const atMean =
    meanShare === undefined ? null : await runMeanLoad(baseline, simulator, { meanShare });
  const billed = atMean ?? windows[0];
  if (billed === undefined) throw new Error('a baseline has at least one peak');
  return {
    depth: 'screen',
    given: baseline,
    everyJob: { baseline, clocks: [], open: [] },
    peaks: windows.map((window) => asScreened(baseline, window)),
    windows,
    loaded: windows,
    forLimits: [],
    wholes: [],
    whole: null,
    billed,
    billGaps: [],
    jobs: { unmet: [], dropped: null, crashes: [], events: [], runs: [] },
    added: [],
    close: [],
    ...(await findOverload(windows, seed, simulator, true)),
  };
}

/**
 * Adds every job, small client groups, other seeds and cycles, and runs `stated` whole.
 * Throws `CannotStudy`.
 */
export async function confirmLoad(
  screened: Baseline,
  simulator: Simulator,
  options: ReviewOptions,
  earlier?: LoadRuns,
  stated?: Run,
): Promise<LoadRuns> {
  const { seed, known, atLimit, defaultLimit = null } = options;
  const { run } = screened;
  const everyJob = await jobsOf(screened, simulator, known);
  const { baseline, clocks } = everyJob;
  const given = { ...screened, peaks: screened.peaks.slice(0, clocks[0]?.peaks.length) };
  const slo = statedChecks({ checks: run.scenario.slo.filter(isSteady), defaultLimit });
  const added = new AddedRuns({ slo, seed }, simulator, atLimit);

  const first = await inLockstep(simulator, baseline.peaks, async (peak, own) =>
    added.wants('groups') ? runPeak(baseline, peak, own) : asScreened(baseline, peak),
  );
  for (const [i, { window }] of first.entries())
    if (window !== baseline.peaks[i]) added.record('groups', i, window);
  const lengthened = first.map(({ window }) => window);
  const { samples: windows, close } = atLimit
    ? { samples: lengthened, close: [] }
    : await typicalWindows({ slo, seed }, lengthened, simulator);
  const peaks = first.map((each, i) => ({ ...each, window: windows[i] ?? each.window }));

  const { cycles, forLimits } = atLimit
    ? { cycles: await added.run('cycles', cyclesAt(baseline.peaks, atLimit)), forLimits: [] }
    : await cyclesFor(windows, { slo, seed }, added, simulator, options);

  const own = atLimit ? atLimit.whole : stated;
  const planned = own ? [{ run: own, position: 0, stop: atLimit?.stop }] : [];
  const [whole = null] = await added.run('whole', planned);
  await added.repeatTightest();
  // A caller that knows the mean load has chosen the run to bill.
  const short = known?.mean === undefined && isShort(baseline) ? clocks : [];
  const warm = await conduct(
    simulator,
    (stated ? clocks.slice(1) : short).map((each) => ({
      run: each.run,
      seed,
      start: warmStart(false),
    })),
  );
  const wholes = whole ? [whole, ...warm] : warm;
  // At a limit, only the cycles have the reviewed load.
  const atPeak = (i: number) =>
    atLimit
      ? added.all.find(({ stage, position }) => stage === 'cycles' && position === i)
      : windows[i];
  const withJobs = { ...everyJob, clocks: added.wants('jobs') ? clocks : [] };
  const ofJobs = atLimit ? { stop: atLimit.stop } : RUNS_OF_JOBS;
  const jobs = await runEveryJob(withJobs, simulator, { seed, ...ofJobs }, atPeak);

  const withEach = jobs.runs.map((each) => each.whole);
  const isBillable = known?.mean === undefined && isBilledWhole(run.scenario);
  const full = jobs.runs.find(
    (each) => isBillable && each.position === 0 && each.load === 1 && !each.whole.isStopped,
  );
  const ofOwnMean = options.meanShare === undefined ? (wholes[0] ?? full?.whole) : undefined;
  const base = ofOwnMean ?? (await runMeanLoad(given, simulator, options)) ?? windows[0];
  if (base === undefined) throw new Error('a baseline has at least one peak');
  const { billed, billGaps } = billWithJobs(run.scenario, base, windows, [...withEach, ...wholes]);

  const isSame = windows.every((each, i) => each === earlier?.windows[i]);
  const atPeaks =
    earlier && isSame ? earlier : await findOverload(windows, seed, simulator, !atLimit);
  // A stopped cycle has missed a limit, and ends amid the stall that made it miss.
  const ended = [...cycles, ...forLimits].filter(({ isStopped }) => !isStopped);
  const [inCycle] = ended.flatMap((each) => unsustained(each) ?? []);
  const inWhole = jobs.dropped ?? (whole && overloadOfWhole(whole));
  return {
    depth: 'confirm',
    given,
    everyJob,
    peaks,
    windows,
    loaded: [...windows, ...cycles],
    forLimits,
    wholes,
    whole,
    billed,
    billGaps,
    jobs,
    added: added.all,
    close: [...close, ...added.close],
    overload: atPeaks.overload ?? inCycle ?? inWhole ?? findSlowBackupLink(billed),
    saturations: atPeaks.saturations,
  };
}

/** Runs a cycle where write-back is suspected, and then where a stated limit is in doubt. */
async function cyclesFor(
  windows: readonly Sample[],
  stated: Stated,
  added: AddedRuns,
  simulator: Simulator,
  options: ReviewOptions,
): Promise<{ cycles: readonly Sample[]; forLimits: readonly Sample[] }> {
  const after = async (isWanted: (window: Sample) => boolean) =>
    added.run('cycles', await cyclesAfter(windows, simulator, isWanted, stopRuleOf(options)));
  const needsCycle = options.sparesCycles ? lacksWriteBack : understatesTail;
  const cycles = await after(needsCycle);
  const judgeIn = (samples: readonly Sample[]) =>
    stated.slo.map((check) => judge(requirementOf(check), { peaks: samples }));
  const passes = missedOf(judgeIn([...windows, ...cycles])).length === 0;
  const isInDoubt = (window: Sample) =>
    limitsLeftOpen(window).some((text) => text !== options.defaultLimit) ||
    (passes && isClose(stated, judgeIn([window])));
  return { cycles, forLimits: await after((each) => !needsCycle(each) && isInDoubt(each)) };
}

function asScreened(baseline: Baseline, window: Peak): PeakRuns {
  return { window, loads: loadsAt(baseline, window), lighter: null };
}

/** A varying load may end amid a backlog that would drain, so only its dropped requests count. */
export function overloadOfWhole(whole: Sample): string | null {
  const { run, result } = whole;
  const isConstant = !loadVaries(run.scenario) && !hasScheduledEvents(run.scenario);
  return isConstant ? unsustained(whole) : droppedLoadOf(run, result.metrics);
}

async function jobsOf(
  baseline: Baseline,
  simulator: Simulator,
  known: KnownWorkload | undefined,
): Promise<EveryJob> {
  const { run, seed } = baseline;
  if (!known?.jobs)
    return withEveryJob(baseline, simulator, (moved) => measureBaseline(moved, simulator, seed));
  if (!known.place) return { baseline, ...known.jobs };
  const clocks: Clock[] = [];
  for (const [i, clock] of known.jobs.clocks.entries())
    clocks.push({ ...clock, run: i === 0 ? run : await placed(clock.run, known, simulator) });
  return { baseline, clocks, open: known.jobs.open };
}

function isShort(baseline: Baseline): boolean {
  return (
    costOfWhole(baseline).count <= SHORT_FILE.transactions ||
    toSeconds(baseline.run.scenario.duration) <= SHORT_FILE.seconds
  );
}

/** Makes only the run by which a confirmation bills a scenario; null if it is the first window. */
export function runForBill(baseline: Baseline, simulator: Simulator): Promise<Sample | null> {
  const { run, seed } = baseline;
  return isShort(baseline)
    ? conductOne(simulator, { run, seed, start: warmStart(false) })
    : runMeanLoad(baseline, simulator, {});
}

/** Returns null if the first peak has the mean load, or if the server's speed sets the load. */
async function runMeanLoad(
  baseline: Baseline,
  simulator: Simulator,
  { known, meanShare }: Pick<ReviewOptions, 'known' | 'meanShare'>,
): Promise<Sample | null> {
  if (hasClosedLoop(baseline.run.scenario)) return null;
  const window =
    known?.mean === undefined
      ? (await meanLoadOf(baseline, simulator, meanShare)).window
      : known.mean && (await placed(known.mean, known, simulator));
  return window && conductOne(simulator, { run: window, seed: baseline.seed });
}

const WITHOUT_RATE = '; clients without a `rate` send as much as they can';

/** Examines the peaks up to the first that does not keep up. */
async function findOverload(
  windows: readonly Sample[],
  seed: number,
  simulator: Simulator,
  mayHaveMargin: boolean,
): Promise<Pick<Review, 'overload' | 'saturations'>> {
  const saturations: Saturation[] = [];
  for (const window of windows) {
    const why = unsustained(window);
    if (why !== null) return { overload: withCause(why, window), saturations };
    const found = mayHaveMargin && (await measureSaturation(simulator, seed, window));
    if (found) saturations.push({ ...found, text: withCause(found.text, window) });
  }
  return { overload: null, saturations };
}

function withCause(why: string, { run, result }: Sample): string {
  const limit = bottleneck(run, result);
  const where = limit && limit.utilization >= SATURATED ? `, limited by ${limit.name}` : '';
  return why + where + (hasClosedLoop(run.scenario) ? WITHOUT_RATE : '');
}

/** Judges a requirement that needs a `window` or the scenario's `duration`. */
export function judgeLoad(requirement: CheckRequirement, load: LoadRuns): Judgement {
  const judged = isSteady(requirement.check)
    ? judgeAtPeaks(requirement, load)
    : judgeWhole(requirement, load);
  const unmet = load.jobs.unmet.filter(({ text }) => text === requirement.text);
  const inWhole = load.whole ? [judge(requirement, { whole: load.whole })] : [];
  // Only the whole run may contain the work of a group that rests at every peak.
  const [only] = judged.lacks === 'work' ? inWhole : [];
  return missedOf([...unmet, judged, ...inWhole])[0] ?? unmet[0] ?? only ?? judged;
}

/** A cost is that of the bill, and work done that of the file's own time. Others hold always. */
function judgeWhole(requirement: CheckRequirement, { wholes, billed }: LoadRuns): Judgement {
  const { check } = requirement;
  const judgeIn = (whole: Sample | undefined) => judge(requirement, { peaks: [billed], whole });
  const isCost = isAbout(check, 'cost');
  const own = judgeIn(isCost && requirement.needs === 'window' ? billed : wholes[0]);
  if (isCost || isFloor(check)) return own;
  const all = [own, ...wholes.slice(1).map(judgeIn)];
  return missedOf(all)[0] ?? all.find(isLeftOpen) ?? all.find(({ holds }) => holds) ?? own;
}

function judgeAtPeaks(
  requirement: CheckRequirement,
  { peaks, loaded, forLimits }: LoadRuns,
): Judgement {
  const { text, check } = requirement;
  const metrics = checkedMetrics(check);
  const longer = peaks.flatMap(({ lighter }) => {
    const groups = [...(lighter?.slowdowns.keys() ?? [])];
    const isMeasured = metrics.every((each) => groups.some((name) => isOfGroup(each, name)));
    return lighter && isMeasured ? lighter : [];
  });
  const shown = [...loaded, ...longer.map(({ sample }) => sample)];
  const isOpen = peaks.some(({ window }) => limitsLeftOpen(window).includes(text));
  const inAll = judge(requirement, { peaks: [...shown, ...forLimits] });
  if (missedOf([inAll]).length > 0) return inAll;
  const atBest = isOpen ? inAll : judge(requirement, { peaks: shown });
  const mayMiss = longer.some(
    (each) => missedOf([judge(requirement, { peaks: [atWorst(each)] })]).length > 0,
  );
  return atBest.holds && mayMiss ? undecided(text, 'samples', ONLY_WHEN_LIGHTER) : atBest;
}

const ONLY_WHEN_LIGHTER =
  'the group is too rare to measure at the whole load, and passes only beside a lighter one; ' +
  'use `pgherd run` with a long `duration`';

export function isOfGroup({ scope, subject }: Metric, group: string): boolean {
  return scope === 'clients' && subject === group;
}
