import { Worker } from 'node:worker_threads';

/** Most allocations are short-lived, so a large young generation saves garbage collections. */
const resourceLimits = { maxYoungGenerationSizeMb: 192 };

/** The threads whose exit is expected, because they were stopped or have reported an error. */
const ending = new WeakSet<Worker>();

let idleDeathHandler: (error: unknown) => void = () => {};

/**
 * Starts a worker thread.
 *
 * A thread that ends other than by `stopThread` always emits `error`, even if it only exits. `name`
 * is the subject of that error's message. If nothing awaits a message from the thread, the error
 * also goes to the handler of `onIdleThreadDeath`.
 *
 * The thread inherits Node's options, which module loaders need, and imports `entry` from a `data:`
 * module: Node rejects a file as the entry point under `--input-type`. Filtering `execArgv` would
 * miss NODE_OPTIONS, and Node rejects an explicit list that has V8 or process-wide options.
 */
export function startThread(entry: URL, name = 'a simulation thread'): Worker {
  const source = `import ${JSON.stringify(entry.href)};`;
  const bootstrap = new URL(`data:text/javascript,${encodeURIComponent(source)}`);
  const worker = new Worker(bootstrap, { resourceLimits });
  worker.on('error', (error) => {
    if (ending.has(worker)) return;
    ending.add(worker);
    if (worker.listenerCount('message') === 0) idleDeathHandler(error);
  });
  worker.on('exit', (status) => {
    if (ending.has(worker)) return;
    worker.emit('error', new Error(`${name} exited unexpectedly with status ${status}`));
  });
  return worker;
}

/** Ends a thread on purpose, so that its exit is not an error. */
export async function stopThread(worker: Worker): Promise<void> {
  ending.add(worker);
  await worker.terminate();
}

/** Whether a thread has neither died nor been stopped. */
export function isAlive(worker: Worker): boolean {
  return !ending.has(worker);
}

/**
 * Sets the handler for the death of a thread that had no work. There is none by default, so in a
 * program that uses the library, a new thread takes the next work.
 */
export function onIdleThreadDeath(handler: (error: unknown) => void): void {
  idleDeathHandler = handler;
}
