/** Repeats runs with other seeds while a stated limit is close. The majority of seeds decides. */

import type { Warning } from '../../measure/warnings.ts';
import { requirementOf } from '../../run/requirements.ts';
import type { Comparison } from '../../scenario/checks/expression.ts';
import { writeDuration } from '../../scenario/units.ts';
import { conductOne, samplesOf } from '../experiments/executor.ts';
import { inLockstep } from '../lockstep.ts';
import { hasScheduledEvents } from '../shortcuts/held-peak.ts';
import type { Sample, Simulator } from '../simulator.ts';
import { type Judgement, judge, missedOf } from './judge.ts';
import { isWithinNoise, marginOf, NEAR_MISS, otherSeeds, worstShortfall } from './noise.ts';

/** A check within these shares of its limit gets a second seed, and a third. */
const CLOSE = 0.2;
const VERY_CLOSE = 0.05;
/** Near a limit, a window grows at most this many times, and to this many CPU seconds. */
const LONGER = { times: 8, work: 3 };

export type Checks = readonly Judgement[];

/** The limits that the user has stated, and the seed of the study. */
export interface Stated {
  readonly slo: readonly Comparison[];
  readonly seed: number;
  /** The seeds to run whatever the figures; default 1. */
  readonly leastSeeds?: number;
}

/** The results of the same runs, with one list of checks for each seed. */
export interface Series {
  readonly seeds: readonly number[];
  readonly checks: readonly Checks[];
}

/** Whether a stated check is so near its limit, on either side, that the seed may decide it. */
export function isClose({ slo }: Stated, checks: Checks, within = CLOSE): boolean {
  return checks.some((check) => {
    const margin = marginOf(check);
    const isStated = slo.some(({ text }) => text === check.text);
    return isStated && margin !== null && Math.abs(margin) < within;
  });
}

/** A clear miss of one check decides, however close the others are. */
function needsSecondSeed(stated: Stated, checks: Checks, hasFaults = false): boolean {
  const missed = missedOf(checks);
  if (worstShortfall(missed) > NEAR_MISS) return false;
  return hasFaults || missed.length > 0 || isClose(stated, checks);
}

/**
 * Adds to the checks of one seed those of the remaining seeds if one is close. Runs with faults are
 * always repeated, because the moment at which a fault strikes decides their outcome.
 */
export async function withSeeds(
  stated: Stated,
  firstSeed: number,
  first: Checks,
  repeat: (seed: number) => Promise<Checks | null>,
  hasFaults = false,
): Promise<Series> {
  const [seeds, checks] = [[firstSeed], [first]];
  const others = [stated.seed, ...otherSeeds(stated.seed)].filter((seed) => seed !== firstSeed);
  for (const seed of others) {
    const isOpen =
      seeds.length === 1
        ? needsSecondSeed(stated, first, hasFaults)
        : isClose(stated, checks.flat(), VERY_CLOSE) ||
          byCheck({ seeds, checks }).some(isWithinNoise);
    const found = isOpen || seeds.length < (stated.leastSeeds ?? 1) ? await repeat(seed) : null;
    if (found === null) break;
    checks.push(found);
    seeds.push(seed);
  }
  return { seeds, checks };
}

/** Returns the results of each check in all runs of a series. A violation is only in some. */
export function byCheck({ checks }: Series): Judgement[][] {
  const texts = new Set(checks.flat().map(({ text }) => text));
  return [...texts].map((text) => checks.flat().filter((each) => each.text === text));
}

/** Returns the checks that miss with most seeds, and the invariants that any seed violates. */
export function missedByMost(series: Series): Judgement[] {
  return byCheck(series).flatMap((results) => {
    const missed = missedOf(results);
    return 2 * missed.length > results.length ? missed.slice(0, 1) : [];
  });
}

export interface TypicalRuns {
  readonly samples: readonly Sample[];
  /** For each check that is close to its limit, its result with each seed. */
  readonly close: readonly Checks[];
}

/**
 * Repeats runs at the peaks as `withSeeds` asks, and returns those of the first seed that agrees
 * with the majority, so that the figures match the verdict. `repeat` may decline with null.
 * Throws `CannotStudy`.
 */
export async function typicalRuns(
  stated: Stated,
  first: readonly Sample[],
  repeat: (seed: number) => Promise<Sample[]> | null,
): Promise<TypicalRuns> {
  const all = [first];
  const series = await withSeeds(stated, stated.seed, decidedIn(stated, first), async (seed) => {
    const samples = await repeat(seed);
    if (samples === null) return null;
    all.push(samples);
    return decidedIn(stated, samples);
  });

  // If no seed agrees on every check, a hidden miss weighs more than all needless ones.
  const textsOf = (checks: Checks) => new Set(checks.map(({ text }) => text));
  const byMost = textsOf(missedByMost(series));
  const distances = series.checks.map((checks) => {
    const missed = textsOf(missedOf(checks));
    return stated.slo.length * byMost.difference(missed).size + missed.difference(byMost).size;
  });
  return {
    samples: all[distances.indexOf(Math.min(...distances))] ?? first,
    close: byCheck(series).filter(
      (each) => each.length > 1 && (isWithinNoise(each) || isClose(stated, each)),
    ),
  };
}

/**
 * Like `typicalRuns`, for windows. A few thousand transactions give so rough a tail that all seeds
 * may err alike, so the windows become longer first. Throws `CannotStudy`.
 */
export async function typicalWindows(
  stated: Stated,
  windows: readonly Sample[],
  simulator: Simulator,
): Promise<TypicalRuns> {
  if (!needsSecondSeed(stated, decidedIn(stated, windows))) return { samples: windows, close: [] };
  const longer = await inLockstep(simulator, windows, async (window, own) => {
    const { run, result } = window;
    const { warmup, duration } = run.scenario;
    const times = Math.min(LONGER.times, Math.floor(LONGER.work / (result.work ?? 0)));
    // A longer window would dilute its jobs.
    if (times < 2 || hasScheduledEvents(run.scenario)) return window;
    const changes = { duration: writeDuration(warmup + times * (duration - warmup)) };
    return conductOne(own, { run, changes, seed: stated.seed });
  });
  const runs = longer.map(({ run }) => run);
  return typicalRuns(stated, longer, (seed) => samplesOf(simulator, runs, seed));
}

function decidedIn({ slo }: Stated, peaks: readonly Sample[]): Judgement[] {
  return slo
    .map((check) => judge(requirementOf(check), { peaks }))
    .filter(({ undecided }) => !undecided);
}

/** Says once for each check that it is close. `subject` names the machine or the topology. */
export function noiseWarnings(subject: string, close: readonly Checks[]): Warning[] {
  const passesIn = (results: Checks) => results.filter(({ holds }) => holds).length;
  const worstLast = close.toSorted((a, b) => passesIn(b) / b.length - passesIn(a) / a.length);
  const byText = new Map(worstLast.map((results) => [results[0]!.text, results]));
  return [...byText].map(([check, results]) => {
    const other = 2 * passesIn(results) >= results.length ? 'miss' : 'pass';
    const tally = `it passes with ${passesIn(results)} of ${results.length} seeds`;
    const text = isWithinNoise(results)
      ? `the margin of ${subject} on ${check} is within the noise: ${tally}, and another seed ` +
        `may ${other} it`
      : `${subject} is close to the limit ${check}: ${tally}`;
    return { code: 'within-noise', check, text };
  });
}
