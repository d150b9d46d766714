/** Derives the ranges and margins that results state from the errors of the cloud points. */
import { rounded } from '../../../src/kernel/format.ts';
import {
  type Change,
  type PublishedErrors,
  type PublishedRange,
  REGIMES,
  type Regime,
} from '../../../src/measure/regimes.ts';
import { studentQuantile } from '../../../src/measure/statistics/estimates.ts';
import { groupBy, mean } from '../statistics.ts';
import { byTail, heldOut, medianError, nameOf, type Scored } from './score.ts';

/** The share of new results that a range should contain, and of pairs that should be in order. */
const COVERAGE = 0.9;
/** A regime with fewer held-out points than this takes its spread from all regimes. */
export const LEAST_OWN_POINTS = 5;
/** A margin needs this many pairs, and a range of p99 latency this many held-out points. */
export const LEAST_SAMPLES = 3;

export const ALL_REGIMES = Object.keys(REGIMES) as Regime[];
export const CHANGES: readonly Change[] = ['setting', 'hardware', 'regime'];

type Pair = readonly [Scored, Scored];

/** Returns everything that is derived from the points. */
export function publishedErrors(all: readonly Scored[]): Omit<PublishedErrors, 'profile'> {
  const byRegime = <T>(of: (regime: Regime) => T) =>
    Object.fromEntries(ALL_REGIMES.map((regime) => [regime, of(regime)])) as Record<Regime, T>;
  const tailPairs = pairsOf(byTail(all)).filter(([a, b]) => isOfOneStudy(a, b));
  return {
    throughput: byRegime((regime) => regimeRange(all, regime)),
    tail: tailRange(byTail(all)),
    margins: byRegime((regime) => marginsOf(all, regime)),
    tailMargin: marginOf(tailPairs),
  };
}

/**
 * Returns a prediction interval for the ratio of a new point in `regime`, from the log ratios of
 * held-out points. A regime with few of them keeps its own mean, and takes the variance within all
 * regimes. A regime with none takes the interval of all held-out points.
 */
export function regimeRange(all: readonly Scored[], regime: Regime): PublishedRange {
  const own = all.filter((point) => point.regime === regime);
  const [unseen, allUnseen] = [heldOut(own), heldOut(all)];
  if (unseen.length === 0) return rangeOf(own, allUnseen, [allUnseen]);
  if (unseen.length >= LEAST_OWN_POINTS) return rangeOf(own, unseen, [unseen]);
  const groups = [...groupBy(allUnseen, (point) => point.regime).values()];
  return rangeOf(own, unseen, groups.length < allUnseen.length ? groups : [allUnseen]);
}

/** Like `regimeRange`, for all of `points` as one group; null if too few are held out. */
export function tailRange(points: readonly Scored[]): PublishedRange | null {
  const unseen = heldOut(points);
  return unseen.length < LEAST_SAMPLES ? null : rangeOf(points, unseen, [unseen]);
}

/**
 * Returns Student's prediction interval around the mean of `sample`, with the variance within
 * `groups`. It is widened to contain every point of `observed`.
 */
function rangeOf(
  observed: readonly Scored[],
  sample: readonly Scored[],
  groups: readonly (readonly Scored[])[],
): PublishedRange {
  const deviations = groups.map(logRatios).flatMap((logs) => logs.map((x) => x - mean(logs)));
  const degrees = deviations.length - groups.length;
  if (degrees < 1) throw new Error('an error range needs at least two held-out points');
  const variance = deviations.reduce((sum, each) => sum + each * each, 0) / degrees;
  const t = studentQuantile((1 + COVERAGE) / 2, degrees);
  const half = t * Math.sqrt(variance * (1 + 1 / sample.length));
  const centre = mean(logRatios(sample));
  const ratios = observed.map(({ ratio }) => ratio);
  const unseen = heldOut(observed);
  return {
    points: observed.length,
    median: unseen.length > 0 ? rounded(medianError(unseen), 2) : null,
    low: Math.max(1, Math.floor(100 * Math.min(Math.exp(centre - half), ...ratios))) / 100,
    high: Math.ceil(100 * Math.max(Math.exp(centre + half), ...ratios)) / 100,
  };
}

function logRatios(points: readonly Scored[]): number[] {
  return points.map(({ ratio }) => Math.log(ratio));
}

/** Returns the held-out points that lie inside the range that `rangeFor` derives without them. */
export function coveredWhenLeftOut(
  all: readonly Scored[],
  rangeFor: (others: readonly Scored[], regime: Regime) => PublishedRange | null,
): Scored[] {
  return heldOut(all).filter((point) => {
    const others = all.filter((each) => each !== point);
    const range = rangeFor(others, point.regime);
    if (range === null || range.points === 0) return false;
    return range.low <= point.ratio && point.ratio <= range.high;
  });
}

/**
 * Returns a regime's margin for each kind of change. With too few pairs of its own, it takes those
 * of all regimes but that of many cores, whose errors are of another kind. A larger kind of change
 * never has a smaller margin.
 */
function marginsOf(all: readonly Scored[], regime: Regime): Record<Change, number | null> {
  const pairs = pairsOf(all);
  let least = 1;
  const margins = CHANGES.map((change) => {
    const alike = pairs.filter(([a, b]) => changeOf(a, b) === change);
    const own = alike.filter((pair) => pair.some((point) => point.regime === regime));
    const pooled = alike.filter(
      (pair) => regime === 'many-cores' || pair.every((point) => point.regime !== 'many-cores'),
    );
    const margin = marginOf(own) ?? marginOf(pooled);
    if (margin !== null) least = Math.max(least, margin);
    return [change, margin && least];
  });
  return Object.fromEntries(margins) as Record<Change, number | null>;
}

/**
 * Returns the factor that the error of a pair's ratio exceeds, in one given direction, for one pair
 * in ten; null with too few pairs. Pairs share points, which limits the degrees of freedom.
 */
function marginOf(pairs: readonly Pair[]): number | null {
  if (pairs.length < LEAST_SAMPLES) return null;
  const squares = pairs.map(([a, b]) => Math.log(a.ratio / b.ratio) ** 2);
  const degrees = Math.min(pairs.length, new Set(pairs.flat()).size - 1);
  return rounded(Math.exp(studentQuantile(COVERAGE, degrees) * Math.sqrt(mean(squares))), 2);
}

/** Returns the pairs of which at least one point is held out. */
function pairsOf(points: readonly Scored[]): Pair[] {
  const pairs = points.flatMap((a, i) => points.slice(i + 1).map((b): Pair => [a, b]));
  return pairs.filter((pair) => heldOut(pair).length > 0);
}

/** Returns null for points that differ in more than two designs for one workload would. */
function changeOf(a: Scored, b: Scored): Change | null {
  if (a.regime !== b.regime) return a.benchmark.builtin === b.benchmark.builtin ? 'regime' : null;
  if (hardwareOf(a) === hardwareOf(b)) return 'setting';
  return isOfOneStudy(a, b) ? 'hardware' : null;
}

function hardwareOf(point: Scored): string {
  const { disk, storage, baselineIops } = point.benchmark;
  return JSON.stringify([nameOf(point), disk, storage, baselineIops]);
}

/** Whether two points ran the same script and were published in the same repository. */
function isOfOneStudy({ benchmark: a }: Scored, { benchmark: b }: Scored): boolean {
  const repository = (source: string) => source.split(/[ ,]/)[0];
  return a.builtin === b.builtin && repository(a.source) === repository(b.source);
}
