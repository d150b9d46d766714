/**
 * Compares call counts. Those of one transaction differ only by the transactions that were in
 * progress or failed. Independent ones of equal weight differ by about their square root.
 */

export const MAX_REPEATS = 50;

/** The difference that transactions in progress explain: far less than chance would give. */
export function inProgress(calls: number): number {
  return Math.min(calls / 50, 2 + 0.01 * Math.sqrt(calls));
}

export function isSame(a: number, b: number): boolean {
  return Math.abs(a - b) <= inProgress(Math.max(a, b));
}

/** The probability that independent statements of equal weight have counts this close. */
export function chanceOf(a: number, b: number): number {
  return Math.min(1, (2 * Math.abs(a - b) + 1) / Math.sqrt(4 * Math.PI * Math.max(a, b)));
}

/** Counts that chance gives less often than this need no link between their statements. */
export const OVERWHELMING = 0.003;

/** Whether the counts alone show that two statements run together. */
export function isBeyondChance(a: number, b: number): boolean {
  return a === b || (isSame(a, b) && chanceOf(a, b) <= OVERWHELMING);
}

/** Whether failed transactions could explain the difference. Chance often does so too. */
export function isNear(a: number, b: number): boolean {
  return Math.abs(a - b) <= 0.005 * Math.max(a, b) + inProgress(Math.max(a, b));
}

/** The mean executions in each of `count` transactions, as a whole number if within noise of it. */
export function repeatsOf(calls: number, count: number): number {
  const mean = calls / count;
  const noise = Math.min(0.028, 0.005 + 2 / Math.sqrt(count));
  return Math.abs(Math.round(mean) / mean - 1) <= noise ? Math.round(mean) : mean;
}
