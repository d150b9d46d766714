/** Builds points from pgbench runs against one primary. */
import { type Calibration, MESSAGES } from './calibrate.ts';
import {
  clientCpu,
  type Metrics,
  machine,
  type Point,
  postgresql,
  type ScenarioFile,
  tables,
} from './experiment.ts';
import type { Meta, PgbenchRun } from './measurements.ts';
import type { Measured, Predicted } from './row.ts';

/** A run lasts as long as the measured one, or this many transactions, within the limits below. */
const TRANSACTIONS = 50_000;
const SHORTEST_SECONDS = 1.5;
const LONGEST_SECONDS = 8;
/** The number of seeds for a point whose result varies by seed. */
export const SEEDS = 3;
/** Starting a backend takes about 4 ms on two cores, and the first transactions collide. */
const WARMUP_SECONDS = 0.5;
const WARMUP_SECONDS_PER_CLIENT = 0.008;

export interface PgbenchPlan {
  readonly meta: Meta;
  readonly calibration: Calibration;
  readonly builtin: string;
  readonly clients: number;
  /** The approximate throughput in tps, which sets the length of the run. */
  readonly expected: number;
  readonly settings?: Record<string, unknown>;
  readonly servers?: Record<string, unknown>;
  readonly hosts?: Record<string, unknown>;
  readonly more?: Record<string, unknown>;
  readonly rate?: number;
  /** Scenario keys that override those of pgbench's client group. */
  readonly client?: Record<string, unknown>;
  /** A fixed length of the run. */
  readonly seconds?: number;
  /** The length of the measured run in seconds. It matters because new backends are slower. */
  readonly lasted?: number | undefined;
  /** The measurement ran long after the tables were loaded or vacuumed. */
  readonly isAged?: boolean;
  /** Transactions between a checkpoint and the run. The tables are aged before the checkpoint. */
  readonly sinceCheckpoint?: number;
}

/** The note for experiments measured long after a checkpoint. */
export const STEADY =
  'It was measured long after a checkpoint, when no page needed a full-page image. A ' +
  'scenario starts at a checkpoint, so full_page_writes is off in it.';

/**
 * A page that was updated before is pruned at each further update, which writes WAL, and late
 * experiments ran on such tables. So before the warm-up, unmeasured sessions update each page three
 * times on average. A page holds about 50 pgbench rows. A transaction makes many updates, which is
 * cheaper to simulate; `perSecond` counts updates.
 */
const AGEING = {
  clients: 8,
  perSecond: 8_000,
  updatesPerPage: 3,
  rowsPerPage: 50,
  updatesPerTransaction: 20,
} as const;

const AGEING_SCRIPT = [
  'BEGIN;',
  'SET LOCAL synchronous_commit TO off;',
  ...Array.from({ length: AGEING.updatesPerTransaction }, () => [
    '\\set aid random(1, 100000 * :scale)',
    'UPDATE pgbench_accounts SET abalance = abalance + 1 WHERE aid = :aid;',
  ]).flat(),
  'END;',
].join('\n');

function ageingSeconds(meta: Meta): number {
  const pages = ((meta.scale ?? 1) * 100_000) / AGEING.rowsPerPage;
  return Math.ceil((pages * AGEING.updatesPerPage) / AGEING.perSecond);
}

/** An immediate checkpoint of a fully updated table ends within this time. */
const CHECKPOINT_SECONDS = 1;

/** The note for write experiments on aged tables. */
export const AGED =
  'The tables had been updated throughout, so unmeasured sessions update each page three ' +
  'times on average before the warm-up.';

/** Clients and the primary `pg1` on one host named `box`. */
export function pgbenchScenario(plan: PgbenchPlan): ScenarioFile {
  const { meta, calibration, builtin, clients } = plan;
  const before = plan.isAged ? ageingOf(plan) : NOTHING_BEFORE;
  const ageing = before.seconds;
  const starting = WARMUP_SECONDS + clients * WARMUP_SECONDS_PER_CLIENT;
  const warmup = ageing + starting;
  const wanted = plan.lasted ? plan.lasted - starting : TRANSACTIONS / Math.max(1, plan.expected);
  const length = plan.seconds ?? Math.min(LONGEST_SECONDS, Math.max(SHORTEST_SECONDS, wanted));
  return {
    seed: 1,
    warmup: duration(warmup),
    duration: duration(warmup + length),
    hardware: { box: machine(meta, calibration) },
    hosts: { box: { hardware: 'box' }, ...plan.hosts },
    postgresql: postgresql(meta, plan.settings),
    servers: { pg1: { host: 'box' }, ...plan.servers },
    workload: {
      pgbench: tables(meta),
      transactions: { txn: { builtin }, ...before.transactions },
      clients: {
        ...before.clients,
        pgbench: {
          host: 'box',
          threads: Math.min(clients, 2),
          cpu: clientCpu(builtin, MESSAGES[builtin] ?? 0, calibration),
          count: clients,
          run: 'txn',
          connect: 'pg1',
          protocol: 'prepared',
          ...(ageing > 0 && { starts: duration(ageing) }),
          ...(plan.rate === undefined ? {} : { rate: `${plan.rate}/s` }),
          ...plan.client,
        },
      },
    },
    ...plan.more,
  };
}

/** The load that precedes the measured run. */
interface Before {
  readonly seconds: number;
  readonly transactions: Record<string, unknown>;
  readonly clients: Record<string, unknown>;
}

const NOTHING_BEFORE: Before = { seconds: 0, transactions: {}, clients: {} };

function ageingOf({ meta, sinceCheckpoint }: PgbenchPlan): Before {
  const { perSecond } = AGEING;
  const seconds = ageingSeconds(meta);
  const ageing = { ageing: { script: AGEING_SCRIPT } };
  const first = { ageing: ageingClients(0, seconds) };
  if (sinceCheckpoint === undefined) return { seconds, transactions: ageing, clients: first };
  const next = seconds + CHECKPOINT_SECONDS;
  const end = next + sinceCheckpoint / perSecond;
  const session = { host: 'box', count: 1, run: 'checkpoint', connect: 'pg1' };
  return {
    seconds: end,
    transactions: { ...ageing, checkpoint: { script: 'CHECKPOINT;' } },
    clients: {
      ...first,
      checkpoint: { ...session, starts: `${seconds}s`, ends: `${seconds + 0.01}s` },
      ...(sinceCheckpoint > 0 && { since: ageingClients(next, end) }),
    },
  };
}

function ageingClients(from: number, to: number) {
  const { clients, perSecond, updatesPerTransaction } = AGEING;
  const rate = `${perSecond / updatesPerTransaction}/s`;
  const times = { starts: duration(from), ends: duration(to), rate };
  return {
    host: 'box',
    count: clients,
    run: 'ageing',
    connect: 'pg1',
    protocol: 'prepared',
    ...times,
  };
}

function duration(value: number): string {
  return `${Math.round(value * 1000)}ms`;
}

/** The measured values of one point, with their repeats. */
export function measuredOf(repeats: readonly PgbenchRun[]): Measured {
  const of = (pick: (run: PgbenchRun) => number | undefined) =>
    repeats.flatMap((run) => pick(run) ?? []);
  const isWriting = repeats.some(({ wal_sync_per_txn: syncs }) => (syncs ?? 0) > 0.0001);
  return {
    tps: of(({ tps }) => tps),
    p50_ms: of(({ lat }) => lat.p50_ms),
    p99_ms: of(({ lat }) => lat.p99_ms),
    cpu_us_per_txn: of(({ server_cpu_us_per_txn: server, client_cpu_us_per_txn: client }) =>
      server === undefined || client === undefined ? undefined : server + client,
    ),
    ...(isWriting && {
      wal_bytes_per_txn: of((run) => run.lsn_bytes_per_txn),
      flushes_per_txn: of((run) => run.wal_sync_per_txn),
    }),
  };
}

/** The values of a simulated run that correspond to `measuredOf`. */
export function predictedOf(metrics: Metrics, cores: number, flushInKernel = 0): Predicted {
  const tps = metrics['throughput.tps'] ?? null;
  const count = metrics['latency.count'] ?? 0;
  const per = (total: number | null | undefined, scale = 1) =>
    total == null || count === 0 ? null : (total * scale) / count;
  const milli = (seconds: number | null | undefined) => (seconds == null ? null : seconds * 1000);
  const busy = metrics['servers.pg1.cpu.utilization'] ?? null;
  const flushes = per(metrics['servers.pg1.wal.flushes']);
  // The measured CPU time covers Postgres and pgbench, but not kernel threads.
  const inKernel = (flushes ?? 0) * flushInKernel;
  return {
    tps,
    p50_ms: milli(metrics['latency.p50']),
    p99_ms: milli(metrics['latency.p99']),
    cpu_us_per_txn: busy === null || !tps ? null : (busy * cores * 1e6) / tps - inKernel,
    wal_bytes_per_txn: per(metrics['servers.pg1.wal.bytes']),
    flushes_per_txn: flushes,
  };
}

/**
 * Whether the result varies by seed. Short transactions depend on which processes share a core, and
 * with many clients one or two disk stalls decide the p99.
 */
function variesBySeed({ builtin, clients }: PgbenchPlan): boolean {
  return clients >= 32 || (clients > 1 && MESSAGES[builtin] === 1);
}

/** A point whose scenario and columns are those of pgbench alone. */
export function pgbenchPoint(
  name: string,
  repeats: readonly PgbenchRun[],
  plan: PgbenchPlan,
): Point {
  const scenario = pgbenchScenario({ lasted: repeats[0]?.secs, ...plan });
  const { cores } = machine(plan.meta, plan.calibration);
  return {
    name,
    measured: measuredOf(repeats),
    scenario,
    needs: [],
    seeds: variesBySeed(plan) ? SEEDS : 1,
    predict: (metrics) => predictedOf(metrics, Number(cores), plan.calibration.flushInKernel),
  };
}
