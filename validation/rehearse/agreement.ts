/** Judges a real run against the simulated ones. */
import { tenths } from './lab/downtime.ts';
import type { Observation } from './lab/protocol.ts';

/** The lab's probes cannot resolve a shorter overlap of two primaries. */
export const SHORTEST_SPLIT_SECONDS = 1;
export const DOWNTIME_TOLERANCE_SECONDS = 3;

export interface Agreement {
  /** Whether one simulated run has the real outcome in all its parts. */
  readonly isRight: boolean;
  /** Whether the real cluster lost commits or split, and no simulated run did the same. */
  readonly isFalselySafe: boolean;
  /** How far the real downtime lies above the simulated range, or below it if negative. */
  readonly missSeconds: number;
  readonly isOnTime: boolean;
}

export const splits = (run: Observation): boolean =>
  run.twoPrimariesSeconds >= SHORTEST_SPLIT_SECONDS;
export const loses = (run: Observation): boolean => (run.lostCommits ?? 0) > 0;

/** Describes an outcome. Equal standbys race for a promotion, so it does not name the winner. */
export function outcomeOf(run: Observation, firstPrimary: string): string {
  const { primaries, followers } = run;
  const single = primaries[0] === firstPrimary ? 'same primary' : 'new primary';
  return [
    primaries.length === 1 ? single : `${primaries.length} primaries`,
    `${followers.length} following`,
    ...(splits(run) ? ['split brain'] : []),
    ...(loses(run) ? ['loss'] : []),
    ...(run.isDownAtEnd ? ['still down'] : []),
  ].join(', ');
}

export function agreementOf(
  real: Observation,
  simulated: readonly Observation[],
  firstPrimary: string,
): Agreement {
  const excesses = simulated.map((each) => real.downtimeSeconds - each.downtimeSeconds);
  const miss = tenths(Math.max(0, Math.min(...excesses)) + Math.min(0, Math.max(...excesses)));
  const outcome = outcomeOf(real, firstPrimary);
  return {
    isRight: simulated.some((each) => outcomeOf(each, firstPrimary) === outcome),
    isFalselySafe: [splits, loses].some((harms) => harms(real) && !simulated.some(harms)),
    missSeconds: miss,
    isOnTime: Math.abs(miss) <= DOWNTIME_TOLERANCE_SECONDS,
  };
}

export function rangeText(values: readonly number[]): string {
  return [...new Set([Math.min(...values), Math.max(...values)])].join(' to ');
}
