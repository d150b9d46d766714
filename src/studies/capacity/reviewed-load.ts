/** Has the review confirm one load of a capacity search, and judges each run that it made. */

import { significant } from '../../kernel/format.ts';
import type { Run } from '../../scenario/variants.ts';
import { type Peak, scaledPeak } from '../baseline/baseline.ts';
import { prepareOrThrow } from '../experiments/executor.ts';
import type { Clock as JobsClock } from '../review/every-job.ts';
import type { AddedRun, KnownWorkload, Stage } from '../review/options.ts';
import type { Review } from '../review/result.ts';
import { type Runs, review } from '../review/review.ts';
import { scheduledText } from '../shortcuts/held-peak.ts';
import { CannotStudy, type Sample } from '../simulator.ts';
import { type Judgement, missedOf } from '../verdicts/judge.ts';
import type { Affordable } from './affordable.ts';
import type { Clock } from './clocks.ts';
import type { PeakSearch, SearchContext } from './peak-search.ts';
import { isBudgetOrFloor, type Judged, judgeTrial, stopRuleOf, type Trial } from './probe.ts';

export interface Search {
  readonly context: SearchContext;
  /** The first has the lowest capacity. */
  readonly peaks: readonly PeakSearch[];
  /** The scenario's own comes first. */
  readonly clocks: readonly Clock[];
  readonly affordable: Affordable;
  /** Whether the checks on faults limit the load too. */
  readonly isFull: boolean;
  /** The scenario at each factor that was tried. */
  readonly scaled: Map<number, Run>;
}

/** One kind of run, for the peak or the clock at a position. */
export type Subject = Pick<AddedRun, 'stage' | 'position'> & { readonly seed: number };

export interface Probed extends Judged {
  readonly subject: Subject;
}

export interface ReviewedLoad {
  /** In order, up to the first run that fails. */
  readonly probes: readonly Probed[];
  /** The verdicts of the review, which also cover the groups that only a lighter run measures. */
  readonly checks: Review['checks'];
}

const ALL_STAGES: readonly Stage[] = ['groups', 'cycles', 'whole', 'jobs'];

/**
 * With `only`, makes just the runs that decide that subject. Returns null if the load is beyond the
 * limits of the scenario language.
 */
export async function reviewLoad(
  search: Search,
  factor: number,
  only?: Subject,
): Promise<ReviewedLoad | null> {
  try {
    return await reviewOrThrow(search, factor, only);
  } catch (thrown) {
    if (thrown instanceof CannotStudy) return null;
    throw thrown;
  }
}

async function reviewOrThrow(
  search: Search,
  factor: number,
  only: Subject | undefined,
): Promise<ReviewedLoad> {
  const { context, peaks, affordable, isFull, scaled } = search;
  const { own, simulator } = context;
  const stages = only ? stagesOf(search, factor, only) : ALL_STAGES;
  const whole =
    scaled.get(factor) ?? (await prepareOrThrow(simulator, { run: own.run, load: factor }));
  scaled.set(factor, whole);
  const runsWhole = only ? only.stage === 'whole' : affordable.runsWhole(own, factor);
  const stop = stopRuleOf({ kind: isFull ? 'full' : 'whole', factor });
  const atLimit = {
    stages,
    hasOneSeed: only !== undefined || affordable.replacesSeeds(factor),
    cycles: peaks.map((each, i) =>
      isWanted(only, 'cycles', i) ? affordable.cycleOf(each, factor) : null,
    ),
    whole: runsWhole ? { run: whole, stop } : null,
    fails: (added: AddedRun) => !probeOf(search, factor, added).passes,
  };

  const clocks = stages.includes('jobs') ? await clocksAt(search, factor, whole, only) : [];
  const usesPeaks = stages.includes('cycles');
  const known = {
    ...(await workloadAt(search, usesPeaks ? factor : null)),
    jobs: { clocks, open: [] },
    mean: null,
  };
  const seed = only?.seed ?? context.seed;
  const options = { depth: 'confirm', seed, recovery: false, known, atLimit } as const;
  const found = await review(whole, options, simulator);
  const probes = probesIn(search, factor, found);
  const failure = probes.findIndex(({ passes }) => !passes);
  return {
    probes: failure < 0 ? probes : probes.slice(0, failure + 1),
    checks: found.review.checks,
  };
}

function isWanted(only: Subject | undefined, stage: Stage, position: number): boolean {
  return only?.stage !== stage || only.position === position;
}

/** Returns each time of day, with the share of the load at which the review runs its jobs. */
async function clocksAt(
  { context, peaks, clocks, affordable }: Search,
  factor: number,
  whole: Run,
  only: Subject | undefined,
): Promise<JobsClock[]> {
  const all: JobsClock[] = [];
  for (const [i, clock] of clocks.entries()) {
    // A whole review runs the scenario's own time as `whole`, if that is affordable.
    const hasFullLoad = (i > 0 || only !== undefined) && affordable.runsWhole(clock, factor);
    const at = hasFullLoad ? factor : affordable.lighterFactor(clock, factor);
    const load = at !== null && isWanted(only, 'jobs', i) ? at / factor : null;
    const run =
      i === 0 || load === null
        ? whole
        : await prepareOrThrow(context.simulator, { run: clock.run, load: factor });
    all.push({ run, load, peaks: [...peaks.keys()] });
  }
  return all;
}

/** A lighter run, with jobs or of small groups, is judged together with the cycles. */
function stagesOf({ affordable, clocks }: Search, factor: number, only: Subject): Stage[] {
  const { stage, position } = only;
  const isLighter =
    stage === 'groups' || (stage === 'jobs' && affordable.skipsWhole(clocks[position]!, factor));
  return isLighter ? ['cycles', stage] : [stage];
}

/** Gives each peak the load, and the passing window nearest to it. With null, they stay today's. */
async function workloadAt(
  { context, peaks }: Search,
  factor: number | null,
): Promise<KnownWorkload> {
  const all: Peak[] = [];
  for (const peak of peaks) {
    const { phase, frozen } =
      factor === null ? peak : await scaledPeak(peak.frozen, factor, context.simulator);
    const { run, result } = peak.nearest(factor ?? 1).trial;
    const length = { transactions: peak.transactions, tps: peak.tpsAt(factor ?? 1) };
    all.push({ phase, frozen, length, run, result });
  }
  const { transactions, data } = context.baseline;
  return { transactions, data, peaks: all };
}

function probesIn(search: Search, factor: number, found: { review: Review; runs: Runs }): Probed[] {
  const { added, jobs } = found.runs;
  const ofJobs = jobs.runs.flatMap(({ position, load, whole, stalled }) => {
    const light = probeOf(search, significant(factor * load, 12), {
      ...whole,
      stage: 'jobs',
      position,
    });
    const decidedBy =
      `the load fails only through the stalls of ${scheduledText(whole.run.scenario)}, as ` +
      'extrapolated from a lighter load';
    const cycles = added.filter(({ stage }) => stage === 'cycles');
    const withStalls = stalled.flatMap((sample: Sample) => {
      const cycle = cycles.find(({ run }) => run === sample.run);
      const probe = cycle && probeOf(search, factor, { ...cycle, ...sample, decidedBy });
      return probe ? { ...probe, subject: light.subject } : [];
    });
    return [light, ...withStalls];
  });
  const probes = [...added.map((each) => probeOf(search, factor, each)), ...ofJobs];
  if (probes.some(({ passes }) => !passes)) return probes;

  // A group that only a lighter run measures fails the load, which the first cycle stands for.
  const cycle = probes.find(({ isSteady }) => isSteady);
  const failed = cycle ? limitingMisses(cycle.trial, found.review.checks) : [];
  if (cycle === undefined || failed.length === 0) return probes;
  return [{ ...cycle, passes: false, failed, subject: { ...cycle.subject, stage: 'groups' } }];
}

/** Returns the missed checks that less load may repair. */
function limitingMisses({ run }: Sample, checks: readonly Judgement[]): Judgement[] {
  const limiting = run.scenario.slo.filter((check) => !isBudgetOrFloor(check));
  return missedOf(checks).filter(({ text }) => limiting.some((each) => each.text === text));
}

function probeOf({ peaks, clocks, isFull }: Search, factor: number, added: AddedRun): Probed {
  const { stage, position, ...sample } = added;
  const clock = stage === 'whole' || stage === 'jobs' ? clocks[position] : undefined;
  const peak = (clock ? peaks.find((each) => each.clock === clock) : peaks[position]) ?? peaks[0]!;
  const kinds: Record<Stage, Trial['kind']> = {
    groups: 'window',
    cycles: 'steady',
    whole: isFull ? 'full' : 'whole',
    jobs: 'whole',
  };
  const moved = clock?.movedBy !== undefined && { movedBy: clock.movedBy };
  const trial = { kind: kinds[stage], factor, peakAt: peak.peakAt, ...moved, ...sample };
  const subject = { stage, position, seed: sample.result.seed };
  return { ...judgeTrial(trial, peak.windows[0]!.trial), subject };
}
