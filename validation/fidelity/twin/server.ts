/** Creates an application's database, and starts copies of it on one core. */
import { availableParallelism } from 'node:os';
import { RealPostgres } from '../../../scripts/shared/real-postgres.ts';
import type { Application } from './application.ts';

export const DATABASE = 'postgres';
/** The core of pgbench, the standby and PgBouncer. */
export const CLIENT_CORE = 0;
export const SERVER_CORE = availableParallelism() - 1;

type Settings = Readonly<Record<string, string>>;

/** Lets the data load skip WAL. `settingsOf` resets each of these. */
const FOR_LOADING: Settings = {
  shared_preload_libraries: 'pg_stat_statements',
  shared_buffers: '512MB',
  wal_level: 'minimal',
  max_wal_senders: '0',
  fsync: 'off',
};

function settingsOf({ trackPlanning, trackIoTiming }: Application): Settings {
  return {
    ...FOR_LOADING,
    wal_level: 'replica',
    max_wal_senders: '10',
    fsync: 'on',
    random_page_cost: '1.1',
    max_parallel_workers_per_gather: '0',
    jit: 'off',
    track_io_timing: trackIoTiming ? 'on' : 'off',
    'pg_stat_statements.track_planning': trackPlanning ? 'on' : 'off',
  };
}

/** Generates the application's data, and leaves a stopped cluster in a new `directory`. */
export async function createCluster(application: Application, directory: string): Promise<void> {
  const server = await RealPostgres.start(FOR_LOADING);
  try {
    const setUp = "SET maintenance_work_mem = '256MB'; SET max_parallel_maintenance_workers = 0;";
    server.sql(
      DATABASE,
      `CREATE EXTENSION pg_stat_statements; ${setUp}
      BEGIN;\n${application.schema}\nCOMMIT; VACUUM ANALYZE;`,
    );
    server.stopAndKeep(directory);
  } finally {
    server.stop();
  }
}

/** Starts a server on a fresh copy of the cluster in `directory`. Stopping it removes the copy. */
export function startCopy(
  application: Application,
  directory: string,
  settings: Settings,
): Promise<RealPostgres> {
  const all = { ...settingsOf(application), ...settings };
  return RealPostgres.startCopy(directory, all, SERVER_CORE);
}

/** Calls `use` with a server on a fresh copy of the cluster in `directory`, then removes it. */
export async function withCopy<T>(
  application: Application,
  directory: string,
  settings: Settings,
  use: (server: RealPostgres) => T | Promise<T>,
): Promise<T> {
  const server = await startCopy(application, directory, settings);
  try {
    return await use(server);
  } finally {
    server.stop();
  }
}

/** Runs SQL that pg_stat_statements does not count, and returns its output. */
export function untracked(server: RealPostgres, sql: string): string {
  const url = `${server.url(DATABASE)}?options=-c%20pg_stat_statements.track%3Dnone`;
  return server.run('psql', ['-X', '-q', '-At', '-v', 'ON_ERROR_STOP=1', url], sql).trim();
}

/** Reads every table and index into shared buffers, as on a server that has run for long. */
export function prewarm(server: RealPostgres): void {
  untracked(
    server,
    `CREATE EXTENSION pg_prewarm;
     SELECT sum(pg_prewarm(oid)) FROM pg_class
     WHERE relnamespace = 'public'::regnamespace AND relkind IN ('r', 'i');
     DROP EXTENSION pg_prewarm;`,
  );
}
