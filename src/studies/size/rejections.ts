/** Tells the errors of an undersized system from those that are part of a workload. */
import type { RunResult } from '../../measure/result.ts';

/** The SQLSTATE classes "connection exception" and "insufficient resources". */
const REJECTED = /^errors\.(08|53)\w{3}$/;

/** Counts the attempts that failed for lack of a connection, memory or disk space. */
export function rejectionsIn({ metrics }: Pick<RunResult, 'metrics'>): number {
  const names = Object.keys(metrics).filter((name) => REJECTED.test(name));
  return names.reduce((sum, name) => sum + (metrics[name] ?? 0), 0);
}
