/** The measured and the simulated throughput of a load, relative to that of eight sessions. */
import { formatProblem, loadScenario, simulate } from '../../../src/index.ts';
import { read } from '../../../src/measure/reading.ts';
import { median } from '../statistics.ts';
import {
  type Load,
  POOL_SIZE,
  type Point,
  REFERENCE_SESSIONS,
  SCALE,
  SETTINGS,
  storedMeasurements,
} from './load.ts';

/** The multiplier that fits the measured host at 25, 100 and 400 sessions, in steps of 0.1. */
export const MEASURED_HOST = { private_refill: 1 };

/** A backend costs milliseconds to start, and all of them share the one core. */
const CONNECT_MS = 8;
const WINDOW_MS = 500;

/** Returns the stored rounds of a load, on one major version or on all. */
export function roundsOf(load: Load, version?: number): Point[] {
  const keys = ['script', 'busy', 'idle', 'pooled'] as const;
  return storedMeasurements()
    .filter(({ server }) => version === undefined || Number.parseInt(server, 10) === version)
    .flatMap(({ points }) => points)
    .filter((point) => keys.every((key) => point[key] === load[key]));
}

/** Rates are per second of the server's CPU time, which leaves out the host's other work. */
export function measuredShare(load: Load, version?: number): number {
  const shares = roundsOf(load, version).map(
    ({ referenceCpu, backendCpu, poolerCpu }) => referenceCpu / (backendCpu + poolerCpu),
  );
  const share = median(shares);
  if (share === null) throw new Error(`no round has ${JSON.stringify(load)}`);
  return share;
}

function simulatedRate({ script, busy, idle, pooled }: Load, processor: object): number {
  const warmup = 300 + CONNECT_MS * (idle + (pooled ? POOL_SIZE : busy));
  const { jit, ...settings } = SETTINGS;
  const pool = { host: 'db', server: 'pg1', pool_mode: 'transaction', max_client_conn: 500 };
  const text = JSON.stringify({
    duration: `${warmup + WINDOW_MS}ms`,
    warmup: `${warmup}ms`,
    hardware: { db: { cores: 1, memory: '24GB', disk: 'nvme', profile: { processor } } },
    hosts: { db: { hardware: 'db' } },
    network: { rtt: { 'same-zone': '20us' } },
    postgresql: settings,
    servers: { pg1: { host: 'db' } },
    ...(pooled && { pgbouncer: { pool: { ...pool, default_pool_size: POOL_SIZE } } }),
    workload: {
      pgbench: { scale: SCALE, fillfactor: 90 },
      transactions: { txn: script === 'select-1' ? 'SELECT 1;' : { builtin: script } },
      clients: {
        busy: {
          count: busy,
          run: 'txn',
          protocol: 'simple',
          connect: pooled ? 'pgbouncer.pool' : 'pg1',
        },
        ...(idle > 0 && { idle: { count: idle, run: 'txn', think: '1h', connect: 'pg1' } }),
      },
    },
  });
  const loaded = loadScenario(text);
  if (!loaded.ok) throw new Error(loaded.problems.map(formatProblem).join('\n'));
  const result = simulate(loaded.runs[0]!);
  if ('refused' in result) throw new Error(result.refused.map(formatProblem).join('\n'));
  // Per second of CPU time, as the measurement is.
  const metrics = read(result.metrics);
  return metrics.amount('throughput.tps') / metrics.amount('servers.pg1.cpu.utilization');
}

/** Returns the model of a host with these keys of `profile.processor`. It remembers its runs. */
export function modelOf(processor: object = {}): (load: Load) => number {
  const rates = new Map<string, number>();
  const rateOf = ({ script, busy, idle, pooled }: Load): number => {
    const load = { script, busy, idle, pooled };
    const key = JSON.stringify(load);
    return rates.getOrInsertComputed(key, () => simulatedRate(load, processor));
  };
  return (load) =>
    rateOf(load) / rateOf({ ...load, busy: REFERENCE_SESSIONS, idle: 0, pooled: false });
}
