/** The functions that jobs can call. */
import { runCitus } from '../citus/section.ts';
import { recordPoint } from '../cloud/record.ts';
import { runSeeds } from '../predict.ts';
import { runStorage } from '../storage/section.ts';
import { failed, type Job, type Outcome } from './job.ts';

export const TASKS = { runSeeds, runCitus, runStorage, recordPoint };

export type Call = Pick<Job, 'task' | 'given'>;

export async function perform({
  task,
  given,
}: Call): Promise<{ outcome: Outcome<unknown>; seconds: number }> {
  const started = performance.now();
  const call = async () => ({ value: await Reflect.apply(TASKS[task], null, given) });
  const outcome = await call().catch(failed);
  return { outcome, seconds: (performance.now() - started) / 1000 };
}
