/**
 * The worker of `pooling.ts`. It runs the built package in a thread with the CLI's heap
 * settings. Direct and pooled runs alternate, so that a slow period of the host affects both.
 */
import { performance } from 'node:perf_hooks';
import { parentPort } from 'node:worker_threads';
import { built } from '../../../scripts/shared/built.ts';

const ROUNDS = 4;

/** The least wall-clock nanoseconds per transaction of any round. */
export interface PoolingTimes {
  readonly builtin: string;
  readonly direct: number;
  readonly pooled: number;
}

const { loadScenario, simulate }: typeof import('../../../src/index.ts') = await built('index.js');

/** Runs one scenario, and returns the wall-clock nanoseconds per transaction. */
function timeRun(builtin: string, rate: number, isPooled: boolean): number {
  const pool = { server: 'pg1', pool_mode: 'transaction' };
  const connect = isPooled ? 'pgbouncer.pool' : 'pg1';
  const loaded = loadScenario(
    JSON.stringify({
      name: 'pooling',
      duration: '10s',
      servers: { pg1: {} },
      ...(isPooled && { pgbouncer: { pool } }),
      workload: {
        pgbench: { scale: 10 },
        transactions: { work: { builtin } },
        clients: { app: { count: 50, rate: `${rate}/s`, connect } },
      },
    }),
  );
  if (!loaded.ok) throw new Error(`the scenario does not load: ${loaded.problems[0]!.why}`);
  const started = performance.now();
  const result = simulate(loaded.runs[0]!);
  const milliseconds = performance.now() - started;
  if ('refused' in result) throw new Error('the scenario was refused');
  return (milliseconds * 1e6) / (10 * result.metrics['throughput.tps']!);
}

function compare(builtin: string, rate: number): PoolingTimes {
  let [direct, pooled] = [Number.POSITIVE_INFINITY, Number.POSITIVE_INFINITY];
  for (let round = 0; round < ROUNDS; round++) {
    direct = Math.min(direct, timeRun(builtin, rate, false));
    pooled = Math.min(pooled, timeRun(builtin, rate, true));
  }
  return { builtin, direct, pooled };
}

parentPort?.postMessage([compare('select-only', 3000), compare('tpcb-like', 500)]);
