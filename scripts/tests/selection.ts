/** Chooses the test files that check a change within a limit of time. */
import { type Durations, elapsedSeconds, secondsOf } from './durations.ts';
import { nearestFirst, testsFor } from './files.ts';

export const MOST_SECONDS = 600;
/** The time that vitest needs to start, and to load the simulator. */
const START_SECONDS = 10;

export interface Selection {
  /** Both lists have the nearest files first. */
  readonly chosen: readonly string[];
  readonly leftOut: readonly string[];
  /** How long the chosen files should take. */
  readonly seconds: number;
}

/**
 * Returns the nearest tests of `paths` that fit into the limit. The paths take turns, so that each
 * gets its nearest files. Of equally near files, the shorter comes first.
 */
export function selectFor(
  files: readonly string[],
  paths: readonly string[],
  durations: Durations,
): Selection {
  const shorterFirst = (a: string, b: string) => secondsOf(durations, a) - secondsOf(durations, b);
  const ranked = paths
    .flatMap((path) => [...nearestFirst(testsFor(files, path).sort(shorterFirst), path).entries()])
    .sort(([a], [b]) => a - b);

  const secondsFor = (some: string[]) => START_SECONDS + elapsedSeconds(durations, some);
  const [chosen, leftOut] = [[] as string[], [] as string[]];
  for (const file of new Set(ranked.map(([, each]) => each)))
    (secondsFor([...chosen, file]) <= MOST_SECONDS ? chosen : leftOut).push(file);
  return { chosen, leftOut, seconds: secondsFor(chosen) };
}
