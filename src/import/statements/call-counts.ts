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
