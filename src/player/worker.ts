/** The entry point of the browser worker, which simulates one request at a time. */
import './no-eval.ts';
import { playRun } from './playback.ts';
import type { WorkerReply, WorkerRequest } from './protocol.ts';

const send = (reply: WorkerReply): void => self.postMessage(reply);

self.onmessage = ({ data }: MessageEvent<WorkerRequest>) => {
  try {
    playRun(data, send);
  } catch (error) {
    const message = error instanceof Error ? error.message : String(error);
    send({ kind: 'problems', problems: [`Internal error in the simulator: ${message}`] });
  }
};
