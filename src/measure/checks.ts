import type { ComparisonResult, RunResult } from './result.ts';

/** Returns the comparisons that can fail a run: those of `slo`, then those of `expect`. */
export function checksOf({ slo = [], expect }: RunResult): ComparisonResult[] {
  return [...slo, ...expect];
}

/** Whether anything could have failed the run. Preconditions and claims cannot. */
export function isChecked(run: RunResult): boolean {
  return checksOf(run).length + run.invariants.length > 0;
}
