/** The functions that jobs can call. */
import { runCitus } from '../citus/section.ts';
import { recordPoint } from '../cloud/record.ts';
import { runSeeds } from '../predict.ts';
import { runStorage } from '../storage/section.ts';
import { attempt, type Job, type Outcome } from './job.ts';

export const TASKS = { runSeeds, runCitus, runStorage, recordPoint };

export type Call = Pick<Job, 'task' | 'given'>;

export function perform({ task, given }: Call): { outcome: Outcome<unknown>; seconds: number } {
  const started = performance.now();
  const outcome = attempt(() => Reflect.apply(TASKS[task], null, given));
  return { outcome, seconds: (performance.now() - started) / 1000 };
}
