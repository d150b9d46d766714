/**
 * Counts the work of a process by wrapping methods of the compiled modules, so that pilots and the
 * main thread's simulations count too, and the shipped code needs no counters.
 */
import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads';
import { built } from '../../scripts/shared/built.ts';
import type { Simulation } from '../../src/kernel/simulation.ts';
import type { Model } from '../../src/workers/model.ts';

/**
 * Runs and trials, loads of a scenario, process steps, trace events, and pages put in caches.
 * Pilots and the parts of `--fast` are not runs, but their work is in the other counts.
 */
export const COUNTERS = ['runs', 'loads', 'steps', 'events', 'pagesWarmed'] as const;
export type Work = Record<(typeof COUNTERS)[number], number>;

const SHARED = 'pgherd.counts';

/** The main thread creates the counts, and its threads share them. */
const counts = (getEnvironmentData(SHARED) ??
  new BigInt64Array(new SharedArrayBuffer(8 * COUNTERS.length))) as BigInt64Array;
setEnvironmentData(SHARED, counts);

function add(counter: keyof Work, amount: number): void {
  Atomics.add(counts, COUNTERS.indexOf(counter), BigInt(amount));
}

/** Returns the work of all threads so far. */
export function countedWork(): Work {
  return Object.fromEntries(COUNTERS.map((name, i) => [name, Number(counts[i])])) as Work;
}

/** Replaces a method by `wrapper`, which gets a function that makes the original call. */
function wrap<Self, Result>(
  owner: object,
  name: string,
  wrapper: (call: () => Result, self: Self, values: unknown[]) => Result,
): void {
  const original = Reflect.get(owner, name);
  if (typeof original !== 'function') throw new Error(`the counted method ${name} is missing`);
  Reflect.set(owner, name, function (this: Self, ...values: unknown[]) {
    return wrapper(() => original.apply(this, values), this, values);
  });
}

/** Starts counting in this thread, and returns the model. */
export async function startCounting(): Promise<Model> {
  const { Simulation } = await built('kernel/simulation.js');
  wrap(Simulation.prototype, 'run', (call, sim: Simulation) => {
    const [steps, events] = [sim.steps, sim.trace.events];
    call();
    add('steps', sim.steps - steps);
    add('events', sim.trace.events - events);
  });
  const { BufferPool } = await built('postgres/buffers/buffer-pool.js');
  const { OperatingSystemCache } = await built('postgres/buffers/operating-system-cache.js');
  for (const { prototype } of [BufferPool, OperatingSystemCache]) {
    wrap(prototype, 'warm', (call, _, [pages]) => {
      add('pagesWarmed', (pages as ArrayLike<number>).length);
      return call();
    });
  }
  const { model } = await built('workers/simulator-model.js');
  wrap(model, 'load', async (call: () => ReturnType<Model['load']>) => {
    add('loads', 1);
    const loaded = await call();
    for (const run of loaded.ok ? loaded.scenario.runs : []) {
      for (const method of ['simulate', 'attempt']) {
        wrap(run, method, (simulate) => {
          add('runs', 1);
          return simulate();
        });
      }
    }
    return loaded;
  });
  return model;
}
