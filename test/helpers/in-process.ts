/** Runs `pgherd` with the real model, in this process and without threads. */
import { join } from 'node:path';
import { ROOT } from '../../scripts/shared/source.ts';
import type { Io } from '../../src/cli/io.ts';
import { runProgram } from '../../src/cli/program.ts';
import type { Model } from '../../src/workers/model.ts';
import { model } from '../../src/workers/simulator-model.ts';
import { type Executor, endsAll, perform, type TaskOutcome } from '../../src/workers/tasks.ts';

export const BUNDLED = join(ROOT, 'scenarios');

/** Returns the status, the output, and each simulated run as `SCENARIO VARIANT`. */
export async function pgherdInProcess(
  words: readonly string[],
  scenarios = BUNDLED,
  own: Partial<Io> = {},
) {
  const written = { out: '', err: '' };
  const simulated: string[] = [];
  const status = await runProgram(words, {
    stdout: { write: (text) => (written.out += text) },
    stderr: { write: (text) => (written.err += text) },
    env: {},
    version: '0',
    model,
    execute: executorInProcess(model, simulated),
    interrupted: new AbortController().signal,
    scenarios,
    ...own,
  });
  return { status, ...written, simulated };
}

/** Runs tasks in this thread, and adds each to `simulated`. */
export function executorInProcess(own: Model, simulated: string[] = []): Executor {
  return async ({ source, set, tasks, ...job }, hooks) => {
    hooks?.onStart?.();
    const outcomes: TaskOutcome[] = [];
    for (const task of tasks) {
      // A search's candidate has a scenario of its own.
      const loaded = await (task.text
        ? own.load({ ...source, text: task.text }, [])
        : own.load(source, set));
      if (!loaded.ok) throw new Error(`${source.file} is invalid`);
      const run = loaded.scenario.runs[task.run]!;
      simulated.push(`${loaded.scenario.name} ${run.variant}`);
      outcomes.push(await perform(run, task, null, () => {}));
      if (endsAll(outcomes.at(-1), job)) break;
    }
    return outcomes;
  };
}
