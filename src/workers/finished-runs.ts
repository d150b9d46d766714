/** Selects the results that an interrupted `pgherd run` can still report. */
import type { RunResult } from '../measure/result.ts';
import type { PlannedRun } from './model.ts';
import { judgeOutcomes } from './referenced-tasks.ts';
import type { Task, TaskOutcome } from './tasks.ts';

/**
 * Returns the results of the variants whose `wanted` tasks are all `done`, in the order of the
 * tasks. The seeds that finish first would be a biased sample, so a variant needs all of them.
 */
export function finishedRuns(
  runs: readonly PlannedRun[],
  wanted: readonly Task[],
  done: ReadonlyMap<Task, TaskOutcome>,
  sharesSeed: boolean,
): RunResult[] {
  const tasks = [...done.keys()];
  const judged = judgeOutcomes(runs, tasks, [...done.values()], sharesSeed);
  const results = new Map<Task, RunResult>();
  for (const [index, outcome] of judged.entries()) {
    if ('result' in outcome && outcome.result.lawsBroken.length === 0)
      results.set(tasks[index]!, outcome.result);
  }
  const unfinished = new Set(wanted.filter((task) => !results.has(task)).map(({ run }) => run));
  return wanted.flatMap((task) => (unfinished.has(task.run) ? [] : (results.get(task) ?? [])));
}
