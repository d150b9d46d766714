/** What the client saw, and the stored outcomes of the lab. */
import { readFileSync } from 'node:fs';
import type { Values } from '../../src/components/wiring/values.ts';

export const OUTCOMES_FILE = new URL('lab-outcomes.json', import.meta.url);

/** The first and the last of consecutive row IDs. */
type Range = readonly [first: number, last: number];

/** The report of `client.mjs`. */
export interface Outcome {
  /** The count of each kind of error, such as `session: 57P01` or `connect: closed`. */
  readonly errors: Readonly<Record<string, number>>;
  /** The acknowledged rows, with one range for each session. */
  readonly acknowledged: readonly Range[];
  /** The acknowledged rows that the primary lacks at the end. */
  readonly lost: readonly Range[];
}

export interface StoredCase {
  readonly name: string;
  readonly measuredOn: string;
  readonly programs: readonly string[];
  readonly scenario: Values;
  readonly runs: readonly Outcome[];
}

export function readStoredCases(): StoredCase[] {
  return JSON.parse(readFileSync(OUTCOMES_FILE, 'utf8'));
}

export function lossOf({ acknowledged, lost }: Outcome): string {
  const [range, ...others] = lost;
  if (range === undefined) return 'none';
  const [first = 0, last = 0] = acknowledged[0] ?? [];
  const isTail = others.length === 0 && range[0] > first && range[1] === last;
  return isTail ? 'the last commits before the failure' : 'other commits';
}

export function countOf(ranges: readonly Range[]): number {
  return ranges.reduce((sum, [first, last]) => sum + last - first + 1, 0);
}
