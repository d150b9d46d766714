/** Measures real servers: today's load, and the true answer to each question. */
import { rmSync } from 'node:fs';
import { RealPgbouncer } from '../../../test/helpers/real-pgbouncer.ts';
import type { RealPostgres } from '../../../test/helpers/real-postgres.ts';
import type { Application } from './application.ts';
import { type Load, loneLatency, observe } from './load.ts';
import { POOL_SIZE, pooledProtocol } from './questions.ts';
import { type Base, type Observation, QUESTIONS, type Question, type Truth } from './records.ts';
import { CLIENT_CORE, createCluster, untracked, withCopy } from './server.ts';

const BISECTIONS = 5;
/** A busy server needs less CPU per transaction, so the search reaches past a linear 100%. */
const HIGHEST_LINEAR_UTILIZATION = 1.6;

/** Measures today's load, and leaves the stopped cluster, with its counters, in `cluster`. */
export async function measureBase(
  application: Application,
  cluster: string,
  seconds: number,
): Promise<Base> {
  await createCluster(application, cluster);
  return withCopy(application, cluster, {}, (server) => {
    const roundTripMs = loneLatency(server, 'SELECT 1');
    const commitMs = loneLatency(server, "SELECT pg_logical_emit_message(true, 'flush', '')");
    const base = {
      version: untracked(server, 'SHOW server_version').split(' ')[0]!,
      databaseBytes: Number(untracked(server, 'SELECT pg_database_size(current_database())')),
      roundTripMs,
      flushMs: Math.max(commitMs - roundTripMs, 0.001),
      ...observe(server, application, { seconds }),
    };
    rmSync(cluster, { recursive: true });
    server.stopAndKeep(cluster);
    return base;
  });
}

/** Measures each of `questions` for `seconds`, always on a fresh copy of `cluster`. */
export async function measureTruth(
  application: Application,
  cluster: string,
  base: Base,
  seconds: number,
  questions: readonly Question[] = QUESTIONS,
): Promise<Truth> {
  const onCopy = (
    use: (server: RealPostgres) => Observation | Promise<Observation>,
    settings = {},
  ) => withCopy(application, cluster, settings, use);
  const run = (server: RealPostgres, load: Partial<Load> = {}) =>
    observe(server, application, { seconds, ...load });
  const probes: Truth['probes'][number][] = [];
  const passes = async (rate: number) => {
    const load = { rate, seconds: Math.ceil((seconds * 2) / 3) };
    const { tps, p99Ms } = await onCopy((server) => run(server, load));
    const passed = p99Ms < application.p99LimitMs;
    probes.push({ rate, tps, p99Ms, passed });
    return passed;
  };
  const measurements: Record<Question, () => Promise<number | null>> = {
    doubleLoad: async () =>
      (await onCopy((server) => run(server, { rate: 2 * application.rate }))).cpuUtilization,
    capacity: () =>
      bisect(base.tps, (HIGHEST_LINEAR_UTILIZATION * base.tps) / base.cpuUtilization, passes),
    index: async () => {
      const indexed = await onCopy((server) => {
        untracked(server, application.index.create);
        return run(server);
      });
      return indexed.cpuUtilization;
    },
    smallBuffers: async () =>
      (await onCopy(run, { shared_buffers: application.smallSharedBuffers })).readsPerTransaction,
    standby: async () => (await onCopy((server) => withStandby(server, run))).writeMeanMs,
    pool: async () => {
      const protocol = pooledProtocol(application);
      return (await onCopy((server) => withPool(server, (port) => run(server, { port, protocol }))))
        .p99Ms;
    },
  };
  const answers = {} as Record<Question, number | null>;
  for (const question of QUESTIONS) {
    answers[question] = questions.includes(question) ? await measurements[question]() : null;
  }
  const { cpuUtilization } = await onCopy(run);
  return { seconds, answers, probes, unchangedCpuUtilization: cpuUtilization };
}

/** Returns the middle of the last interval, or null if no rate passes. Goes on if all pass. */
export async function bisect(
  lowest: number,
  highest: number,
  passes: (rate: number) => Promise<boolean>,
): Promise<number | null> {
  let [low, high] = [lowest, highest];
  for (let step = 0; step < BISECTIONS; step++) {
    const rate = Math.round(Math.sqrt(low * high));
    if (await passes(rate)) low = rate;
    else high = rate;
  }
  if (high === highest) return (await bisect(low, 2 * highest, passes)) ?? low;
  return low === lowest ? null : Math.sqrt(low * high);
}

async function withStandby<T>(server: RealPostgres, use: (server: RealPostgres) => T): Promise<T> {
  const standby = await server.startStandby('standby', CLIENT_CORE);
  try {
    standby.run('initdb', ['--sync-only', '-D', untracked(standby, 'SHOW data_directory')]);
    untracked(
      server,
      "ALTER SYSTEM SET synchronous_standby_names = 'standby'; SELECT pg_reload_conf();",
    );
    const result = use(server);
    const state = untracked(server, 'SELECT sync_state FROM pg_stat_replication');
    if (state !== 'sync') throw new Error(`the standby was not synchronous, but "${state}"`);
    return result;
  } finally {
    standby.stop();
  }
}

async function withPool<T>(server: RealPostgres, use: (port: number) => T): Promise<T> {
  const pooler = await RealPgbouncer.start(server.port, {
    pool_mode: 'transaction',
    default_pool_size: POOL_SIZE,
    log_connections: 0,
    log_disconnections: 0,
  });
  try {
    pooler.pin(CLIENT_CORE);
    return use(pooler.port);
  } finally {
    await pooler.stop();
  }
}
