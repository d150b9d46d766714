/** Runs jobs in threads, the longest first. Outcomes do not depend on the number of threads. */
import type { InternalError } from '../../../src/workers/tasks.ts';
import { threadExecutor } from '../../../src/workers/threads.ts';
import type { Job, Outcome, OutcomeOf } from './job.ts';
import { perform } from './tasks.ts';

/** Progress is printed this many times, besides the end of each section. */
const PROGRESS_LINES = 50;

export interface Executed {
  readonly outcomeOf: OutcomeOf;
  /** A line for each job that threw. */
  readonly errors: readonly string[];
}

const callOf = ({ task, given }: Job) => JSON.stringify({ task, given });

/** Jobs that make the same call run once. A single thread is the calling one. */
export async function runJobs(
  all: readonly Job[],
  threads: number,
  log: (line: string) => void,
): Promise<Executed> {
  const distinct = new Map(all.toReversed().map((job) => [callOf(job), job]));
  const jobs = [...distinct.values()].reverse().sort((a, b) => b.cost - a.cost);
  const onDone = progressOf(jobs, log);
  const outcomes = await (threads > 1 ? inThreads(jobs, threads, onDone) : inTurn(jobs, onDone));
  const byCall = new Map(jobs.map((job, index) => [callOf(job), outcomes[index]!]));
  return {
    outcomeOf: <Value>(job: Job) => byCall.get(callOf(job)) as Outcome<Value>,
    errors: outcomes.flatMap((outcome, index) =>
      'error' in outcome ? [`${jobs[index]!.section}, ${jobs[index]!.name}: ${outcome.error}`] : [],
    ),
  };
}

type OnDone = (index: number, seconds: number) => void;

async function inTurn(jobs: readonly Job[], onDone: OnDone): Promise<Outcome<unknown>[]> {
  const outcomes: Outcome<unknown>[] = [];
  for (const [index, job] of jobs.entries()) {
    const { outcome, seconds } = await perform(job);
    onDone(index, seconds);
    outcomes.push(outcome);
  }
  return outcomes;
}

async function inThreads(
  jobs: readonly Job[],
  threads: number,
  onDone: OnDone,
): Promise<Outcome<unknown>[]> {
  const tasks = jobs.map((job, run) => ({ run, seed: 1, text: callOf(job) }));
  const source = { file: '', text: '' };
  const seconds: number[] = [];
  const outcomes = await threadExecutor(new URL('worker.ts', import.meta.url))(
    { source, set: [], tasks, jobs: threads, continuesAfterErrors: true },
    {
      onProgress: (index, taken) => {
        seconds[index] = taken;
      },
      onDone: (index) => onDone(index, seconds[index] ?? 0),
      signal: new AbortController().signal,
    },
  );
  // A thread that dies, for example of a lack of memory, leaves a fault.
  return (outcomes as (Outcome<unknown> | { fault: InternalError })[]).map((outcome) =>
    'fault' in outcome ? { error: outcome.fault.message } : outcome,
  );
}

function progressOf(jobs: readonly Job[], log: (line: string) => void): OnDone {
  const started = performance.now();
  const every = Math.ceil(jobs.length / PROGRESS_LINES);
  const taken = new Map<Job, number>();
  return (index, seconds) => {
    const job = jobs[index]!;
    taken.set(job, seconds);
    const elapsed = Math.round((performance.now() - started) / 1000);
    const head = `${taken.size}/${jobs.length} after ${elapsed} s`;
    if (taken.size % every === 0) log(`${head}: ${job.section}, ${job.name}`);
    const section = jobs.filter((each) => each.section === job.section);
    if (!section.every((each) => taken.has(each))) return;
    const sum = section.reduce((total, each) => total + taken.get(each)!, 0);
    log(`${head}: ${job.section} is done; its jobs took ${sum.toFixed(1)} s`);
  };
}
