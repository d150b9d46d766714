import type { Worker } from 'node:worker_threads';
import { isAlive, startThread, stopThread } from '../platform/start-thread.ts';
import { watchAgentSteps } from './agent-watch.ts';
import type { Assignment, Beginning, Reply } from './serve.ts';
import {
  type ExecutionHooks,
  type Executor,
  endsAll,
  inTaskOrder,
  internalErrorOf,
  type Job,
  type TaskOutcome,
} from './tasks.ts';

/**
 * Runs tasks in worker threads. Idle threads are reused to keep their JIT-compiled code; they do
 * not keep the process alive.
 */
export function threadExecutor(entry: URL): Executor {
  const idle: Worker[] = [];
  return (job, hooks) => {
    hooks.onStart?.();
    return new ThreadPool(entry, job, hooks, idle).work();
  };
}

class ThreadPool {
  private readonly entry: URL;
  private readonly job: Job;
  private readonly hooks: ExecutionHooks;
  private readonly outcomes: (TaskOutcome | undefined)[] = [];
  private readonly workers = new Set<Worker>();
  /** The workers that are running a task. */
  private readonly busy = new Set<Worker>();
  private readonly idle: Worker[];
  private readonly watches: { stop(): void }[] = [];
  private next = 0;
  private stopped = false;
  private readonly finished = Promise.withResolvers<void>();

  constructor(entry: URL, job: Job, hooks: ExecutionHooks, idle: Worker[]) {
    this.entry = entry;
    this.idle = idle;
    this.job = job;
    this.hooks = hooks;
  }

  async work(): Promise<TaskOutcome[]> {
    const abort = () => this.finished.resolve();
    this.hooks.signal.addEventListener('abort', abort, { once: true });
    const size = Math.min(this.job.jobs, this.job.tasks.length);
    for (let i = 0; i < size; i++) this.hire();
    if (this.hooks.signal.aborted || size === 0) this.finished.resolve();
    await this.finished.promise;
    this.hooks.signal.removeEventListener('abort', abort);
    this.stopped = true;
    await this.dismiss();
    return inTaskOrder(this.outcomes, this.job);
  }

  private async dismiss(): Promise<void> {
    for (const watch of this.watches) watch.stop();
    for (const worker of this.workers) {
      if (this.busy.has(worker) || !isAlive(worker)) continue;
      worker.unref();
      this.idle.push(worker);
    }
    await Promise.all([...this.busy].map(stopThread));
  }

  private hire(): void {
    const { source, set, history = null } = this.job;
    const worker = this.takeThread();
    worker.ref();
    const steps = source.agent === undefined ? undefined : this.watchAgents(worker);
    worker.postMessage({ source, set, history, steps } satisfies Beginning);
    let current = -1;
    const assign = () => {
      current = this.next++;
      this.busy.add(worker);
      worker.postMessage({ ...this.job.tasks[current]!, task: current } satisfies Assignment);
    };
    const onMessage = (reply: Reply) => {
      if (this.stopped) return;
      if (reply.kind === 'progress') this.hooks.onProgress(reply.task, reply.simulatedSeconds);
      else {
        this.settle(worker, reply.task, reply.outcome);
        if (this.hasNext()) assign();
        else release();
      }
    };
    const onError = (error: unknown) => {
      if (this.stopped) return;
      this.settle(worker, current, { fault: { isOfThread: true, ...internalErrorOf(error, 0) } });
      if (this.hasNext()) this.hire();
      release();
    };
    const release = () => {
      worker.off('message', onMessage).off('error', onError);
      if (this.busy.size === 0) this.finished.resolve();
    };
    worker.on('message', onMessage).on('error', onError);
    this.workers.add(worker);
    assign();
  }

  /** Returns an idle thread that is still alive, or else a new one. */
  private takeThread(): Worker {
    const worker = this.idle.pop() ?? startThread(this.entry);
    return isAlive(worker) ? worker : this.takeThread();
  }

  /** Ends a thread whose agent is stuck, as if it had thrown. Returns the memory that it shares. */
  private watchAgents(worker: Worker): Int32Array {
    const watch = watchAgentSteps((error) => {
      worker.emit('error', error);
      void stopThread(worker);
    });
    this.watches.push(watch);
    return watch.steps;
  }

  private settle(worker: Worker, task: number, outcome: TaskOutcome): void {
    this.busy.delete(worker);
    this.outcomes[task] = outcome;
    this.hooks.onDone(task, outcome);
    if (endsAll(outcome, this.job)) this.next = this.job.tasks.length;
  }

  private hasNext(): boolean {
    return this.next < this.job.tasks.length;
  }
}
