/** Tells the errors of an undersized system from those that are part of a workload. */

import { read, totalOf } from '../../measure/reading.ts';
import type { RunResult } from '../../measure/result.ts';

/** The SQLSTATE classes "connection exception" and "insufficient resources". */
const REJECTED = ['08', '53'];

/** Counts the attempts that failed for lack of a connection, memory or disk space. */
export function rejectionsIn({ metrics }: Pick<RunResult, 'metrics'>): number {
  const errors = read(metrics).all('errors.<sqlstate>');
  return totalOf(errors.filter(({ subject }) => REJECTED.includes(subject.slice(0, 2))));
}
