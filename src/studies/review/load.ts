/** Runs a file without a failure, and judges its requirements on load and cost. */

import { formatPercent } from '../../kernel/format.ts';
import { toSeconds } from '../../kernel/time.ts';
import type { Metric } from '../../measure/resolve.ts';
import { SATURATED } from '../../measure/utilization/resources.ts';
import type { Warning } from '../../measure/warnings.ts';
import type { CheckRequirement } from '../../run/requirements.ts';
import { checkedMetrics, isAbout } from '../../scenario/checks/concerns.ts';
import type { Run } from '../../scenario/variants.ts';
import { type Baseline, baselineOf } from '../baseline/baseline.ts';
import { meanLoadOf } from '../baseline/mean-load.ts';
import { hasClosedLoop } from '../baseline/rates.ts';
import { conduct, conductOne } from '../experiments/executor.ts';
import { inLockstep } from '../lockstep.ts';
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
import { unsustained } from '../verdicts/overload.ts';
import { type Checks, typicalRuns, typicalWindows } from '../verdicts/seeds.ts';
import { bottleneck, type Resource } from '../verdicts/utilization.ts';
import { findSlowBackupLink } from './backup-links.ts';
import { type EveryJob, runEveryJob, withEveryJob } from './every-job.ts';
import { costOfWhole, findSaturation, type JobsOutcome } from './jobs.ts';
import {
  devicesIn,
  excessesOver,
  type Margin,
  marginFor,
  thinMarginText,
  USUAL_CPU_TARGET,
} from './margin.ts';
import { sizeSectionOf } from './size-section.ts';
import { atWorst, type PeakRuns, runPeak } from './windows.ts';
import { cyclesAfter, limitsLeftOpen, understatesTail } from './write-back.ts';

export interface LoadRuns {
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
  /** The run whose bill stands for a month. */
  readonly billed: Sample;
  /** The outcome of the whole scenario with its jobs. */
  readonly jobs: JobsOutcome;
  readonly margin: Margin;
  /** Why the servers do not carry the load; null if they do. */
  readonly overload: string | null;
  /** The results by seed of each check that is close to its limit. */
  readonly close: readonly Checks[];
}

/** A file with at most this many transactions, or this short, is no longer than a window. */
const SHORT_FILE = { transactions: 4000, seconds: 2 };

/** Throws `CannotStudy`. */
export async function runLoad(
  file: Run,
  simulator: Simulator,
  { seed, utilization }: { readonly seed: number; readonly utilization?: number | undefined },
): Promise<LoadRuns> {
  const baselineFor = (each: Run) =>
    baselineOf(each, simulator, { seed, samplesBuffers: true, opensConnections: true });
  const given = await baselineFor(file);
  const { run } = given;
  const everyJob = await withEveryJob(given, simulator, baselineFor);
  const { baseline, clocks } = everyJob;
  const first = await inLockstep(simulator, baseline.peaks, (peak, own) =>
    runPeak(baseline, peak, own),
  );
  const close: Checks[] = [];
  const typical = async (samples: readonly Sample[], repeat = typicalRuns) => {
    const slo = run.scenario.slo.filter(isSteady);
    const found = await repeat({ slo, seed }, samples, simulator);
    close.push(...found.close);
    return found.samples;
  };
  const windows = await typical(
    first.map(({ window }) => window),
    typicalWindows,
  );
  const peaks = first.map((each, i) => ({ ...each, window: windows[i] ?? each.window }));
  const cycles = await typical(await cyclesAfter(windows, simulator, seed, understatesTail));
  const others = windows.filter((each) => !understatesTail(each));
  const forLimits = await typical(await cyclesAfter(others, simulator, seed));
  const isShort =
    costOfWhole(baseline).count <= SHORT_FILE.transactions ||
    toSeconds(run.scenario.duration) <= SHORT_FILE.seconds;
  const wholes = await conduct(
    simulator,
    isShort ? clocks.map((each) => ({ run: each.run, seed, start: warmStart(false) })) : [],
  );
  const billed = wholes[0] ?? (await runMeanLoad(given, simulator)) ?? windows[0];
  if (billed === undefined) throw new Error('a baseline has at least one peak');
  const jobs = await runEveryJob(everyJob, simulator, seed, windows);
  // `--utilization` sizes machines, so for given ones it only sets the threshold of a warning.
  const section = sizeSectionOf(run.values);
  const asked = marginFor(section, USUAL_CPU_TARGET, utilization);
  const margin = { ...asked, isStated: section?.max_utilization !== undefined };
  const overload =
    (await findOverload(windows, margin, seed, simulator)) ??
    jobs.dropped ??
    findSlowBackupLink(billed);
  const loaded = [...windows, ...cycles];
  return {
    given,
    everyJob,
    peaks,
    windows,
    loaded,
    forLimits,
    wholes,
    billed,
    jobs,
    margin,
    overload,
    close,
  };
}

/** Returns null if the first peak has the mean load, or if the server's speed sets the load. */
async function runMeanLoad(baseline: Baseline, simulator: Simulator): Promise<Sample | null> {
  if (hasClosedLoop(baseline.run.scenario)) return null;
  const { window } = await meanLoadOf(baseline, simulator);
  return window && conductOne(simulator, { run: window, seed: baseline.seed });
}

const WITHOUT_RATE = '; clients without a `rate` send as much as they can';

/** Returns why the servers do not carry the load of a peak; null if they do. */
async function findOverload(
  windows: readonly Sample[],
  margin: Margin,
  seed: number,
  simulator: Simulator,
): Promise<string | null> {
  for (const window of windows) {
    const why = unsustained(window) ?? (await findSaturation(simulator, margin, seed, [window]));
    if (why === null) continue;
    const limit = bottleneck(window.run, window.result);
    const where = limit && limit.utilization >= SATURATED ? `, limited by ${limit.name}` : '';
    return why + where + (hasClosedLoop(window.run.scenario) ? WITHOUT_RATE : '');
  }
  return null;
}

/** Judges a requirement that needs a `window` or the scenario's `duration`. */
export function judgeLoad(requirement: CheckRequirement, load: LoadRuns): Judgement {
  const judged = isSteady(requirement.check)
    ? judgeAtPeaks(requirement, load)
    : judgeWhole(requirement, load);
  const unmet = load.jobs.unmet.filter(({ text }) => text === requirement.text);
  return missedOf([...unmet, judged])[0] ?? unmet[0] ?? judged;
}

/** The bill and the work done are those of the file's own time. Other limits hold at any time. */
function judgeWhole(requirement: CheckRequirement, { wholes, billed }: LoadRuns): Judgement {
  const { check } = requirement;
  const judgeIn = (whole: Sample | undefined) => judge(requirement, { peaks: [billed], whole });
  const own = judgeIn(wholes[0]);
  if (isAbout(check, 'cost') || isFloor(check)) return own;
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
  const atBest = judge(requirement, { peaks: isOpen ? [...shown, ...forLimits] : shown });
  const mayMiss = longer.some(
    (each) => missedOf([judge(requirement, { peaks: [atWorst(each)] })]).length > 0,
  );
  return atBest.holds && mayMiss ? undecided(text, 'samples', ONLY_WHEN_LIGHTER) : atBest;
}

const ONLY_WHEN_LIGHTER =
  'the group is too rare to measure at the whole load, and passes only beside a lighter one; ' +
  'use `pgherd run` with a long `duration`';

/** Judges `size.max_utilization`, if the file states it. */
export function judgeMargin({ margin, windows }: LoadRuns): Judgement[] {
  const devices = devicesIn(windows);
  const excess = findExcess(margin, devices);
  const shown = excess ?? devices.find(({ kind }) => kind === 'cpu' || kind === 'disk');
  if (!margin.isStated || shown === undefined) return [];
  const text = `size.max_utilization: ${formatPercent(margin.cpu)}`;
  const reason = excess && { reason: describeUse(excess) };
  return [{ text, left: shown.utilization, right: margin.cpu, holds: !excess, ...reason }];
}

/** Warns of a file that carries its load, but exceeds the usual margin. */
export function marginWarnings({ margin, windows, overload }: LoadRuns): Warning[] {
  const devices = devicesIn(windows);
  const excess = findExcess(margin, devices);
  if (margin.isStated || overload !== null || excess === undefined) return [];
  const cpu = devices.find(({ kind }) => kind === 'cpu')?.utilization ?? 0;
  return [{ code: 'thin-margin', cpu, text: thinMarginText(describeUse(excess)) }];
}

function findExcess(margin: Margin, devices: readonly Resource[]): Resource | undefined {
  return devices.find((each) => excessesOver(margin, { resources: [each] }).length > 0);
}

function describeUse({ name, utilization }: Resource): string {
  return `${name} is ${formatPercent(utilization)} busy`;
}

export function isOfGroup({ scope, subject }: Metric, group: string): boolean {
  return scope === 'clients' && subject === group;
}
