/** The errors of the workloads that the accuracy test guards. */
import { join } from 'node:path';
import { rounded } from '../../../src/kernel/format.ts';
import { type Errors, type Limits, lowered, regressions } from '../guard/limits.ts';
import { mean } from '../statistics.ts';
import { FOLDER } from './catalog.ts';
import { countsThatMatter, errorOf, totalErrors } from './compare.ts';
import { type Counts, readEntries, writeEntries } from './records.ts';
import type { Comparison } from './report.ts';

const RECORD = join(FOLDER, 'errors.json');
/**
 * The noise of one trial. A record has only one trial, so this is assumed: three standard errors
 * of a mean of some 1,400 calls that vary by as much as that mean. A size is not random.
 */
const NOISE = 0.08;

/** Returns the errors of the totals, and the mean error of the counts that matter, each up to 1. */
export function guardedErrors(real: Counts, predicted: Counts): Errors {
  const own = countsThatMatter(real, predicted).map((pair) => Math.min(1, Math.abs(errorOf(pair))));
  return { ...totalErrors(real, predicted), counts: mean(own) };
}

/** Reads the limits by the workload's name, and then by the major version. */
export function workloadLimits(): Record<string, Record<string, Limits>> {
  return readEntries(RECORD);
}

/** Adds and lowers the recorded errors, and returns a message for each one that has grown. */
export function recordErrors(comparisons: readonly Comparison[]): string[] {
  const record = workloadLimits();
  const messages = comparisons.flatMap(({ name, version, real, present }) => {
    const errors = guardedErrors(real, present);
    const fresh = Object.entries(errors).map(([metric, error]) => [
      metric,
      { error: rounded(Math.abs(error), 3), noise: metric === 'size' ? 0 : NOISE },
    ]);
    const before = record[name]?.[version] ?? {};
    record[name] = { ...record[name], [version]: lowered(before, Object.fromEntries(fresh)) };
    return regressions(before, [errors]).map((message) => `${name} on ${version}: ${message}`);
  });
  writeEntries(RECORD, record);
  return messages;
}
