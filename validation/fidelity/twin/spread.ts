/** Corrects the readings for the host's drift, and summarizes the rounds. */
import { mean, median } from '../statistics.ts';
import type { Question, Reading, Result } from './records.ts';

export interface Spread {
  readonly median: number;
  readonly lowest: number;
  readonly highest: number;
  readonly rounds: number;
}

/** Returns null for an empty list. */
export function spreadOf(values: readonly number[]): Spread | null {
  if (values.length === 0) return null;
  const [lowest, highest] = [Math.min(...values), Math.max(...values)];
  return { median: median(values)!, lowest, highest, rounds: values.length };
}

/**
 * Returns what a reading would have been at the speed that the host had when the server was
 * imported, at `importedCpu` utilization. A slower host takes more CPU time and has less capacity.
 */
function corrected(question: Question, { value, today }: Reading, importedCpu: number): number {
  if (today.length === 0) return value;
  const slowdown = mean(today) / importedCpu;
  return question === 'capacity' ? value * slowdown : value / slowdown;
}

/** Returns the real server's corrected answer; null if the question was not measured. */
export function realAnswer(
  question: Question,
  { base, truth }: Pick<Result, 'base' | 'truth'>,
): Spread | null {
  const readings = truth.readings[question] ?? [];
  return spreadOf(readings.map((each) => corrected(question, each, base.cpuUtilization)));
}

/** Returns whether `answer` lies within the spread; null if one round alone gives no spread. */
export function isWithin(answer: number | null, real: Spread | null): boolean | null {
  if (real === null || real.rounds < 2) return null;
  return answer !== null && real.lowest <= answer && answer <= real.highest;
}
