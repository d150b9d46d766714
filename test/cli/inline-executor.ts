import type { Model } from '../../src/workers/model.ts';
import { type Executor, endsAll, perform, type TaskOutcome } from '../../src/workers/tasks.ts';

/** Returns an executor that runs tasks sequentially without threads. */
export function inlineExecutor(model: Model): Executor {
  return async (job, hooks) => {
    const loaded = await model.load(job.source, job.set);
    if (!loaded.ok) return [];
    const outcomes: TaskOutcome[] = [];
    for (const [index, task] of job.tasks.entries()) {
      if (hooks.signal.aborted) break;
      const reportProgress = (seconds: number) => hooks.onProgress(index, seconds);
      const run = loaded.scenario.runs[task.run]!;
      const outcome = await perform(run, task, job.history ?? null, reportProgress);
      outcomes.push(outcome);
      hooks.onDone(index);
      if (endsAll(outcome, job)) break;
    }
    return outcomes;
  };
}
