/** Writes the set-up of a published point as a scenario. */
import { cpuSpeedOf } from '../../../src/hardware/presets/cpu-speeds.ts';
import type { Benchmark, Published } from './benchmarks.ts';
import { WORKLOADS } from './workloads.ts';

/** The measured part of a run has about this many statements at the published throughput. */
const STATEMENTS = 50_000;
/** The warm-up lasts at least this many mean latencies, and the measured part twice as many. */
const WARMUP_LATENCIES = 10;
/** A run with write-back must span several of its cycles. */
const STEADY_SECONDS = 5;
/** The bounds on the transactions that such a run measures, at the published throughput. */
const STEADY_TRANSACTIONS = { least: 4_000, most: 15_000 };
/** Such a run measures at least this many transactions of each client, however costly they are. */
const STEADY_ROUNDS = 8;
/** Separated storage has its nodes in three zones. The primary is in the first. */
const ZONES = { a: 'us-east-2', b: 'us-east-2', c: 'us-east-2' };
/** The assumed server time per statement of a lone client; the rest of its latency is network. */
const LONE_STATEMENT_US = 20;
/** The CPU time of a local pgbench per round trip on the reference CPU (`../protocols`). */
export const PGBENCH_US = 6;
/** The oldest version of PostgreSQL that a scenario can have. */
const OLDEST_VERSION = 13;

const us = (value: number) => `${Math.round(value)}us`;

/** Returns the scenario file of a point, as plain data. */
export function scenarioOf(point: Published): Record<string, unknown> {
  const { benchmark, clients, sharedBuffers } = point;
  const { storage, standby } = benchmark;
  const seconds = measuredSeconds(point);
  const zone = hasZones(benchmark) && { zone: 'a' };
  const workload = WORKLOADS[benchmark.builtin].at(point.scale, benchmark.fillfactor);
  const standbyZone = standby === 'other-zone' ? 'b' : 'a';
  return {
    name: point.name,
    warmup: us(0.5e6 * seconds),
    duration: us(1.5e6 * seconds),
    network: networkOf(point),
    ...(storage === 'aurora' && { aurora: {} }),
    hardware: { db: { ...hardwareOf(point), disk: benchmark.disk } },
    hosts: { db: { hardware: 'db', ...zone } },
    simulation: { buffer_sample: '128MB' },
    start: {
      ...(benchmark.steady ? { steady: true } : { full_page_images: 'logged' }),
      ...(benchmark.isDrained && { burst_credits: 'empty' }),
      ...('schema' in workload && { prepared_plans: 'cached' }),
    },
    postgresql: {
      version: Math.max(benchmark.version ?? 18, OLDEST_VERSION),
      ...benchmark.settings,
      max_connections: clients + 100,
      synchronous_commit: benchmark.synchronousCommit ? 'on' : 'off',
      ...(sharedBuffers !== null && { shared_buffers: sharedBuffers }),
      ...(standby && { synchronous_standby_names: 'pg2' }),
    },
    servers: {
      pg1: { host: 'db', ...(storage && { storage: { kind: storage } }) },
      ...(standby && { pg2: { standby_of: 'pg1', hardware: 'db', zone: standbyZone } }),
    },
    workload: { ...workload, clients: { pgbench: clientsOf(point, workload.transactions) } },
  };
}

/** Returns the length of the measured part of a point's run. */
function measuredSeconds({ benchmark, clients, tps }: Published): number {
  const { least, most } = STEADY_TRANSACTIONS;
  const { trips, mostTransactions = most } = WORKLOADS[benchmark.builtin];
  if (!benchmark.steady) return Math.max(STATEMENTS / trips, 2 * WARMUP_LATENCIES * clients) / tps;
  const limit = Math.max(mostTransactions, STEADY_ROUNDS * clients);
  return Math.min(Math.max(STEADY_SECONDS, least / tps), limit / tps);
}

function hasZones({ storage, standby, isInOtherZone }: Benchmark): boolean {
  return Boolean(storage || standby || isInOtherZone);
}

/** Returns the zones, and the client's round-trip time if the source gives one. */
function networkOf({ benchmark, oneClientTps }: Published): object {
  const { trips } = WORKLOADS[benchmark.builtin];
  const roundTripUs = oneClientTps
    ? 1e6 / oneClientTps / trips - LONE_STATEMENT_US
    : benchmark.roundTripUs;
  const link = benchmark.isInOtherZone ? 'a~c' : 'same-zone';
  return {
    ...(hasZones(benchmark) && { zones: ZONES }),
    ...(roundTripUs !== undefined && { rtt: { [link]: us(roundTripUs) } }),
  };
}

function hardwareOf({ machine }: Published): object {
  if (typeof machine === 'string') return { instance: machine };
  const { cores, memory, like, clock = 1 } = machine;
  if (like === undefined) return { cores, memory, threads_per_core: 2 };
  const speed = cpuSpeedOf({ name: like, provider: 'aws' });
  if (speed === null) throw new Error(`the family ${like} has no CPU speed`);
  return { cores, memory, threads_per_core: 2, speed: speed * clock };
}

function clientsOf({ benchmark, clients }: Published, transactions: object): object {
  const { isLocal, usesSocket, threads, tls } = benchmark;
  const { trips } = WORKLOADS[benchmark.builtin];
  const server = usesSocket ? '/var/run/postgresql' : 'pg1';
  return {
    count: clients,
    run: Object.fromEntries(Object.keys(transactions).map((name) => [name, 1])),
    ...(hasZones(benchmark) && { zone: benchmark.isInOtherZone ? 'c' : 'a' }),
    protocol: benchmark.protocol ?? 'prepared',
    connect: tls ? { hosts: server, sslmode: 'require' } : server,
    ...(isLocal && { host: 'db', cpu: us(PGBENCH_US * trips), threads }),
  };
}
