/** Measures real servers: today's load, and the true answer to each question. */

import { execFileSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { today } from '../../../scripts/shared/measuring.ts';
import { RealPgbouncer } from '../../../scripts/shared/real-pgbouncer.ts';
import type { RealPostgres } from '../../../scripts/shared/real-postgres.ts';
import type { Application } from './application.ts';
import { Clients, type Load } from './clients.ts';
import { loneLatency, observe, pacedLatency, RESUMING_SECONDS } from './load.ts';
import type { TwinOptions } from './options.ts';
import { POOL_SIZE, pooledProtocol } from './questions.ts';
import {
  type Base,
  isOfStandby,
  type Observation,
  type Probe,
  STANDBY_DELAYS,
  type Truth,
} from './records.ts';
import { startRelay } from './relay.ts';
import { type Change, measureRounds, type Servers } from './rounds.ts';
import { CLIENT_CORE, prewarm, startCopy, untracked, withCopy } from './server.ts';

/**
 * The warm-up of new sessions, as a multiple of the measurement that follows. Until they have
 * filled their caches and planned their prepared statements, they take more CPU time.
 */
export const WARM_UP = { base: 0.3, rounds: 4, probe: 0.75 };
/** A backend reports its cumulative statistics once a second, so on average this much later. */
const STATISTICS_DELAY_SECONDS = 0.5;

/** An empty query takes the server almost no time. */
const EMPTY = ';';

function flushing(commitLevel: string): string {
  const level = `set_config('synchronous_commit', '${commitLevel}', true)`;
  return `SELECT ${level}, pg_logical_emit_message(true, 'flush', '')`;
}

/** Measures today's load on `cluster`, and replaces it by the stopped server with its counters. */
export async function measureBase(
  application: Application,
  cluster: string,
  seconds: number,
): Promise<Base> {
  return withCopy(application, cluster, {}, async (server) => {
    const roundTripMs = loneLatency(server, 'SELECT 1');
    const commitMs = pacedLatency(server, flushing('on'));
    const base = {
      measuredOn: today(),
      version: untracked(server, 'SHOW server_version').split(' ')[0]!,
      databaseBytes: Number(untracked(server, 'SELECT pg_database_size(current_database())')),
      roundTripMs,
      standbyRoundTripMs: {
        standby: pacedLatency(server, EMPTY),
        nearStandby: await relayedRoundTrip(server, STANDBY_DELAYS.nearStandby),
        farStandby: await relayedRoundTrip(server, STANDBY_DELAYS.farStandby),
      },
      flushMs: Math.max(commitMs - pacedLatency(server, flushing('off')), 0.001),
      ...(await observeForImport(server, application, seconds)),
    };
    rmSync(cluster, { recursive: true });
    server.stopAndKeep(cluster);
    return base;
  });
}

async function relayedRoundTrip(server: RealPostgres, delayMs: number): Promise<number> {
  const relay = await startRelay(server.port, delayMs);
  try {
    return pacedLatency(server, EMPTY, relay.port);
  } finally {
    relay.stop();
  }
}

/** Measures today's load after a checkpoint, so that all counters cover the measured time. */
export async function observeForImport(
  server: RealPostgres,
  application: Application,
  seconds: number,
): Promise<Observation> {
  prewarm(server);
  const clients = new Clients(server, application);
  try {
    await sleep(1000 * WARM_UP.base * seconds);
    // The counters would miss the full-page images that clients log during the checkpoint.
    clients.pause();
    untracked(server, 'CHECKPOINT');
    const [observation] = await Promise.all([
      observe(server, application, clients, seconds),
      sleep(1000 * (RESUMING_SECONDS + STATISTICS_DELAY_SECONDS)).then(() =>
        untracked(server, 'SELECT pg_stat_reset()'),
      ),
    ]);
    return observation;
  } finally {
    await clients.stop();
  }
}

/** Measures `questions` in rounds, with a copy of `cluster` for today's load and each change. */
export async function measureTruth(
  application: Application,
  cluster: string,
  base: Base,
  { seconds, rounds, questions }: Pick<TwinOptions, 'seconds' | 'rounds' | 'questions'>,
): Promise<Truth> {
  const started: Stoppable[] = [];
  try {
    const prepared = [];
    for (const which of ['today' as const, ...questions.filter((each) => each !== 'capacity')]) {
      prepared.push({ which, ...(await prepare(application, cluster, which, started)) });
    }
    flushDisks();
    const running = prepared.map(({ which, server, load }) => ({
      which,
      server,
      clients: new Clients(server, application, load),
    }));
    started.push(...running.map(({ clients }) => clients));
    await sleep(1000 * WARM_UP.rounds * seconds);
    for (const { clients } of running) clients.pause();
    const servers: Servers = {
      async observe(which) {
        const { server, clients } = running.find((each) => each.which === which)!;
        const observation = await observe(server, application, clients, seconds);
        if (isOfStandby(which)) checkSynchronous(server);
        return observation;
      },
      async withProbes(search) {
        const capacity = await withCopy(application, cluster, {}, (server) => {
          prewarm(server);
          flushDisks();
          return search((rate) => probe(server, application, rate, seconds));
        });
        flushDisks();
        // The first measurement after the probes is slow, and would bias the changes next to it.
        await servers.observe('today');
        return capacity;
      },
    };
    return { seconds, readings: await measureRounds(servers, base, rounds, questions) };
  } finally {
    for (const each of started.reverse()) await each.stop();
  }
}

/** Writing or deleting a copy of the cluster would otherwise delay the commits of a measurement. */
export function flushDisks(): void {
  execFileSync('sync');
}

interface Stoppable {
  stop(): void | Promise<void>;
}

/** Starts a copy of `cluster` with a change, and adds everything that it starts to `started`. */
async function prepare(
  application: Application,
  cluster: string,
  change: Change | 'today',
  started: Stoppable[],
): Promise<{ server: RealPostgres; load: Load }> {
  const small = change === 'smallBuffers' ? { shared_buffers: application.smallSharedBuffers } : {};
  const server = await startCopy(application, cluster, small);
  started.push(server);
  if (change === 'index') untracked(server, application.index.create);
  prewarm(server);
  if (isOfStandby(change)) {
    const delayMs = STANDBY_DELAYS[change];
    const relay = delayMs > 0 ? await startRelay(server.port, delayMs) : null;
    if (relay) started.push(relay);
    const standby = await server.startStandby('standby', CLIENT_CORE, relay?.port);
    started.push(standby);
    standby.run('initdb', ['--sync-only', '-D', untracked(standby, 'SHOW data_directory')]);
    untracked(
      server,
      "ALTER SYSTEM SET synchronous_standby_names = 'standby'; SELECT pg_reload_conf();",
    );
  }
  if (change === 'pool') {
    const pooler = await RealPgbouncer.start(server.port, {
      pool_mode: 'transaction',
      default_pool_size: POOL_SIZE,
      query_wait_timeout: 0, // paused clients may hold the whole pool
      log_connections: 0,
      log_disconnections: 0,
    });
    started.push(pooler);
    pooler.pin(CLIENT_CORE);
    return { server, load: { port: pooler.port, protocol: pooledProtocol(application) } };
  }
  return { server, load: change === 'doubleLoad' ? { rate: 2 * application.rate } : {} };
}

function checkSynchronous(server: RealPostgres): void {
  const state = untracked(server, 'SELECT sync_state FROM pg_stat_replication');
  if (state !== 'sync') throw new Error(`the standby was not synchronous, but "${state}"`);
}

/** Tries a load with new sessions, because a running pgbench cannot change its rate. */
async function probe(
  server: RealPostgres,
  application: Application,
  rate: number,
  seconds: number,
): Promise<Probe> {
  const clients = new Clients(server, application, { rate });
  try {
    const warmUp = WARM_UP.probe * seconds;
    const { tps, p99Ms } = await observe(server, application, clients, seconds, warmUp);
    return { rate, tps, p99Ms, passed: p99Ms < application.p99LimitMs };
  } finally {
    await clients.stop();
  }
}
