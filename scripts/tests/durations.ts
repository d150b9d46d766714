/** How long each test file takes. The seconds balance shards and workers, and predict an end. */
import { readFileSync, writeFileSync } from 'node:fs';
import { kindOf } from './files.ts';

/** The number of test files that run at once. */
export const WORKERS = 2;

/** A file that has not been recorded is assumed to take this long. */
const ASSUMED_SECONDS = { fast: 1, slow: 10, weekly: 40 };

const RECORD = new URL('durations.json', import.meta.url);

/** The seconds of each file, by its path from the root of the checkout. */
export type Durations = Readonly<Record<string, number>>;

export function readDurations(): Durations {
  return JSON.parse(readFileSync(RECORD, 'utf8'));
}

/** Records the `measured` seconds, and drops the entries of all but `files`. */
export function recordDurations(files: readonly string[], measured: Durations): void {
  const all = { ...readDurations(), ...measured };
  const kept = Object.fromEntries(files.map((file) => [file, all[file]]));
  writeFileSync(RECORD, `${JSON.stringify(kept, null, 2)}\n`);
}

export function secondsOf(durations: Durations, file: string): number {
  return durations[file] ?? ASSUMED_SECONDS[kindOf(file)];
}

export function totalSeconds(durations: Durations, files: readonly string[]): number {
  return files.reduce((total, file) => total + secondsOf(durations, file), 0);
}

/** Returns the time that the workers take for `files`, if the longest ones start first. */
export function elapsedSeconds(durations: Durations, files: readonly string[]): number {
  const longestFirst = files.map((file) => secondsOf(durations, file)).sort((a, b) => b - a);
  const busy = new Array<number>(WORKERS).fill(0);
  for (const seconds of longestFirst) busy[busy.indexOf(Math.min(...busy))]! += seconds;
  return Math.max(...busy);
}
