/** A thread for `threadExecutor`. The text of each task is a `Call` in JSON. */
import { parentPort } from 'node:worker_threads';
import type { Assignment, Beginning } from '../../../src/workers/serve.ts';
import { perform } from './tasks.ts';

const port = parentPort!;

port.on('message', async (message: Beginning | Assignment) => {
  if (!('task' in message)) return;
  const { task, text } = message;
  const { outcome, seconds } = await perform(JSON.parse(text!));
  // Only progress reaches the caller before all tasks are done, so it carries the job's time.
  port.postMessage({ kind: 'progress', task, simulatedSeconds: seconds });
  port.postMessage({ kind: 'done', task, outcome });
});
