/** A thread of `predictions.ts`. The text of each task is a `Request` in JSON. */
import { parentPort } from 'node:worker_threads';
import type { Assignment, Beginning } from '../../../src/workers/serve.ts';
import { predict } from '../predict.ts';
import { runOf } from '../rehearsal.ts';
import type { Request } from './predictions.ts';
import { aimsOf, withTodaysModel } from './rows.ts';

const port = parentPort!;

port.on('message', (message: Beginning | Assignment) => {
  if (!('task' in message)) return;
  const { row, hasAllSeeds }: Request = JSON.parse(message.text!);
  const outcome = hasAllSeeds
    ? { ...row, predicted: predict(runOf(row.scenario), aimsOf(row)) }
    : withTodaysModel(row);
  port.postMessage({ kind: 'done', task: message.task, outcome });
});
