/**
 * The worker of `run.ts`. It runs `async-failover` as `pgherd run` does: from the built
 * package, in a thread with the CLI's heap settings. Runs with and without measurement alternate,
 * so that a slow period of the host affects both.
 */
import { readFileSync } from 'node:fs';
import { performance } from 'node:perf_hooks';
import { parentPort } from 'node:worker_threads';
import { built } from '../../../scripts/shared/built.ts';
import type { Run } from '../../../src/run/index.ts';

const ROUNDS = 4;
const FILE = new URL('../../../scenarios/failover/async-failover.yaml', import.meta.url);

/** The wall-clock seconds of each round, without and with measurement, and the size of the run. */
export interface Rounds {
  readonly bare: readonly number[];
  readonly measured: readonly number[];
  readonly transactions: number;
  readonly events: number;
  readonly steps: number;
  readonly simulatedSeconds: number;
}

type Scenarios = typeof import('../../../src/run/index.ts');
const { buildWorld }: typeof import('../../../src/run/build/world.ts') =
  await built('run/build/world.js');
const { simulate }: typeof import('../../../src/run/simulate.ts') = await built('run/simulate.js');
const { loadScenario }: Scenarios = await built('run/index.js');

/** Enough load that transactions, not idle daemons, dominate the run time. */
const LOAD = [
  'workload.pgbench.scale=100',
  'workload.clients.app.rate=1000/s',
  'workload.clients.app.count=256',
  'postgresql.max_connections=400',
];

function base(): Run {
  const loaded = loadScenario(readFileSync(FILE, 'utf8'), {
    file: 'async-failover.yaml',
    set: LOAD,
  });
  if (!loaded.ok) throw new Error('async-failover.yaml does not load');
  return loaded.runs.find(({ variant }) => variant === 'base')!;
}

function runBare({ scenario }: Run) {
  const started = performance.now();
  const { sim, observed } = buildWorld(scenario, scenario.seed);
  sim.run(scenario.duration);
  const seconds = (performance.now() - started) / 1000;
  const { digest, events } = sim.trace;
  const transactions = observed.workload.acknowledged.count;
  return { seconds, digest, transactions, events, steps: sim.steps };
}

/** Returns the wall-clock seconds of a measured run. Throws if measuring changed the digest. */
function runMeasured(run: Run, expectedDigest: string): number {
  const started = performance.now();
  const result = simulate(run);
  const seconds = (performance.now() - started) / 1000;
  if ('refused' in result || result.digest !== expectedDigest) {
    throw new Error('measuring has changed the run');
  }
  return seconds;
}

function rounds(): Rounds {
  const run = base();
  const bare: number[] = [];
  const measured: number[] = [];
  let world = runBare(run);
  runMeasured(run, world.digest); // JIT warm-up
  for (let round = 0; round < ROUNDS; round++) {
    world = runBare(run);
    bare.push(world.seconds);
    measured.push(runMeasured(run, world.digest));
  }
  const { transactions, events, steps } = world;
  const simulatedSeconds = run.scenario.duration / 1e9;
  return { bare, measured, transactions, events, steps, simulatedSeconds };
}

parentPort?.postMessage(rounds());
