import type { ComparisonResult, RunResult } from './result.ts';

/** Returns the comparisons that can fail a run: those of `slo`, then those of `expect`. */
export function checksOf({ slo = [], expect }: RunResult): ComparisonResult[] {
  return [...slo, ...expect];
}

/** Returns the checks that failed. An undecided one has not. */
export function failedChecksOf(run: RunResult): ComparisonResult[] {
  return checksOf(run).filter(({ holds, undecided }) => !holds && !undecided);
}

/** Whether anything could have failed the run. Preconditions and claims cannot. */
export function isChecked(run: RunResult): boolean {
  return checksOf(run).length + run.invariants.length > 0;
}
