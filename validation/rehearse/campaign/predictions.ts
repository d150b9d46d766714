/** Simulates measured rows with today's model, on all cores. */
import { availableParallelism } from 'node:os';
import type { InternalError } from '../../../src/workers/tasks.ts';
import { threadExecutor } from '../../../src/workers/threads.ts';
import type { Row } from './rows.ts';

export interface Request {
  readonly row: Row;
  /** False if the simulations may stop once they agree with the real runs. */
  readonly hasAllSeeds: boolean;
}

const execute = threadExecutor(new URL('prediction-worker.ts', import.meta.url));

/** Returns the rows in their order, each with a new prediction. */
export async function predictRows(rows: readonly Row[], hasAllSeeds: boolean): Promise<Row[]> {
  const tasks = rows.map((row, run) => {
    return { run, seed: 1, text: JSON.stringify({ row, hasAllSeeds } satisfies Request) };
  });
  const outcomes: unknown[] = await execute(
    { source: { file: '', text: '' }, set: [], tasks, jobs: availableParallelism() },
    { onProgress: () => {}, onDone: () => {}, signal: new AbortController().signal },
  );
  return (outcomes as (Row | { fault: InternalError })[]).map((outcome) => {
    if ('fault' in outcome) throw new Error(outcome.fault.message);
    return outcome;
  });
}
