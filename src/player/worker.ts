/** The entry point of the browser worker, which simulates one request at a time. */
import './no-eval.ts';
import { answerQuestion } from './designs/compare.ts';
import type { ComparisonReply, ComparisonRequest } from './designs/protocol.ts';
import { playRun } from './playback.ts';
import type { WorkerReply, WorkerRequest } from './protocol.ts';

const send = (reply: WorkerReply | ComparisonReply): void => self.postMessage(reply);

self.onmessage = async ({ data }: MessageEvent<WorkerRequest | ComparisonRequest>) => {
  try {
    if ('question' in data) await answerQuestion(data, send);
    else playRun(data, send);
  } catch (error) {
    const message = error instanceof Error ? error.message : String(error);
    send({ kind: 'problems', problems: [`Internal error in the simulator: ${message}`] });
  }
};
