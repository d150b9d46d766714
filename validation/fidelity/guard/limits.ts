/** The recorded errors of the guarded points, and the rules for checking and lowering them. */
import { readFileSync } from 'node:fs';
import { rounded } from '../../../src/kernel/format.ts';
import { targetOf } from '../row.ts';
import { mean } from '../statistics.ts';

export const RECORD: URL = new URL('errors.json', import.meta.url);

/** The number of trials behind a recorded error. */
export const TRIALS = 5;
/** The noise is this many standard deviations of the trials. */
const DEVIATIONS = 3;
/** A few trials may agree by chance, as when a percentile stays in one histogram bucket. */
const LEAST_NOISE = { relative: 0.02, difference: 0.002 };

/** The signed errors of one trial by metric, as `row.ts` defines them; NaN if there is none. */
export type Errors = Readonly<Record<string, number>>;

export interface Limit {
  /** The absolute value of the trials' mean error. */
  readonly error: number;
  /** The noise of one trial. */
  readonly noise: number;
}

/** The limits of one point, by metric. */
export type Limits = Readonly<Record<string, Limit>>;

/** Reads the limits of all points, by name. */
export function recordedLimits(): Record<string, Limits> {
  return JSON.parse(readFileSync(RECORD, 'utf8')) as Record<string, Limits>;
}

/** Returns the error and the noise of each metric that has a value in all of several trials. */
export function limitsOf(trials: readonly Errors[]): Limits {
  const limits: Record<string, Limit> = {};
  for (const metric of Object.keys(trials[0]!)) {
    const errors = errorsOf(trials, metric);
    const centre = mean(errors);
    if (!Number.isFinite(centre)) continue;
    const squares = errors.reduce((sum, each) => sum + (each - centre) ** 2, 0);
    const least = leastNoiseOf(metric);
    const noise = Math.max(least, DEVIATIONS * Math.sqrt(squares / (errors.length - 1)));
    limits[metric] = { error: rounded(Math.abs(centre), 4), noise: rounded(noise, 4) };
  }
  return limits;
}

/** Returns a message for each recorded metric whose mean error has grown beyond its noise. */
export function regressions(recorded: Limits, trials: readonly Errors[]): string[] {
  const percent = (share: number): string => `${(100 * share).toFixed(1)}%`;
  return Object.entries(recorded).flatMap(([metric, limit]) => {
    const [error, noise] = [limit.error, noiseOfMeans(metric, limit.noise)];
    const now = Math.abs(mean(errorsOf(trials, metric)));
    if (now <= error + noise) return [];
    if (Number.isNaN(now)) return `${metric} is missing, or is not 0 where 0 was measured`;
    const change = `from ${percent(error)} to ${percent(now)}`;
    return `the error of ${metric} grew ${change}, beyond its noise of ${percent(noise)}`;
  });
}

/** Returns a point's regressions. It runs one trial, and the others only if that one fails. */
export function check(recorded: Limits, run: (trial: number) => Errors): string[] {
  const trials = [run(0)];
  if (regressions(recorded, trials).length === 0) return [];
  while (trials.length < TRIALS) trials.push(run(trials.length));
  return regressions(recorded, trials);
}

/**
 * Adds new metrics to the recorded limits, and lowers the errors that have fallen by more than
 * their noise; a smaller fall may be luck. Neither an error nor its sum with the noise ever rises.
 */
export function lowered(recorded: Limits, fresh: Limits): Limits {
  const better = Object.entries(fresh).filter(([metric, { error, noise }]) => {
    const before = recorded[metric];
    return before === undefined || error + noise < before.error;
  });
  return { ...recorded, ...Object.fromEntries(better) };
}

function errorsOf(trials: readonly Errors[], metric: string): number[] {
  return trials.map((errors) => errors[metric] ?? Number.NaN);
}

function leastNoiseOf(metric: string): number {
  return LEAST_NOISE[targetOf(metric)?.isDifference ? 'difference' : 'relative'];
}

/** Returns the noise of the difference between two means of `TRIALS` trials. */
function noiseOfMeans(metric: string, ofOneTrial: number): number {
  return Math.max(leastNoiseOf(metric), ofOneTrial * Math.sqrt(2 / TRIALS));
}
