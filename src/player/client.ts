/** The page's side of the protocol: reads the embedded data and runs simulations in workers. */
import type { ComparisonReply, ComparisonRequest } from './designs/protocol.ts';
import {
  DATA_ID,
  type PackedScenario,
  type PlayerData,
  type RunRequest,
  WORKER_ID,
  type WorkerReply,
  type WorkerRequest,
} from './protocol.ts';

/** The kinds of reply after which a worker is idle. */
const LAST_REPLIES = ['finished', 'compared', 'invalid', 'problems'];

/** Workers without a run. Their code is loaded already. */
const idle: Worker[] = [];
let workerUrl: string | undefined;

export function readPlayerData(): PlayerData {
  return embedded(DATA_ID);
}

/**
 * Starts a run in a worker of its own, so that several can run at once. Returns a function that
 * cancels the run; `onReply` is not called after that.
 */
export function startRun(
  scenario: PackedScenario,
  run: RunRequest,
  onReply: (reply: WorkerReply) => void,
): () => void {
  return start({ scenario, run }, onReply);
}

/** Starts a comparison of designs in a worker. Returns a function that cancels it. */
export function startComparison(
  request: ComparisonRequest,
  onReply: (reply: ComparisonReply) => void,
): () => void {
  return start(request, onReply);
}

type Problems = Extract<WorkerReply, { kind: 'problems' }>;

function start<Reply extends WorkerReply | ComparisonReply>(
  request: WorkerRequest | ComparisonRequest,
  onReply: (reply: Reply | Problems) => void,
): () => void {
  const worker = idle.pop() ?? newWorker();
  let isRunning = true;
  const cancel = () => {
    if (isRunning) worker.terminate();
    isRunning = false;
  };
  worker.onmessage = ({ data }: MessageEvent<Reply>) => {
    if (!isRunning) return;
    if (LAST_REPLIES.includes(data.kind)) {
      isRunning = false;
      idle.push(worker);
    }
    onReply(data);
  };
  worker.onerror = ({ message }) => {
    if (!isRunning) return;
    cancel();
    onReply({ kind: 'problems', problems: [`The simulator stopped: ${message ?? 'no reason'}`] });
  };
  worker.postMessage(request);
  return cancel;
}

/** Loads the simulator for `count` runs that are likely to follow. */
export function prepareWorkers(count: number): void {
  while (idle.length < count) idle.push(newWorker());
}

/** A page that was opened from a file may start workers only from a Blob. */
function newWorker(): Worker {
  workerUrl ??= URL.createObjectURL(
    new Blob([embedded<string>(WORKER_ID)], { type: 'text/javascript' }),
  );
  return new Worker(workerUrl);
}

function embedded<Value>(id: string): Value {
  return JSON.parse(document.getElementById(id)!.textContent!);
}
