/** Installs a program and fills its database once, and starts copies of the two. */
import { mkdirSync, rmSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { RealPostgres } from '../../../scripts/shared/real-postgres.ts';
import { readRecord, writeRecord } from '../twin/records.ts';
import { cacheFolder, install } from './packages.ts';
import type { Program } from './program.ts';
import { APP, Site } from './site.ts';

/** The role of the imports. Their statements are neither counted nor logged. */
export const MONITOR = 'monitor';
export const SERVER_CORE = availableParallelism() - 1;

export type Settings = Readonly<Record<string, string>>;

const SETTINGS: Settings = {
  shared_preload_libraries: 'pg_stat_statements',
  shared_buffers: '512MB',
  random_page_cost: '1.1',
  max_parallel_workers_per_gather: '0',
  jit: 'off',
  track_io_timing: 'on',
  'pg_stat_statements.track_planning': 'on',
};

const SET_UP = `
  CREATE ROLE ${APP} LOGIN PASSWORD '${APP}';
  CREATE DATABASE ${APP} OWNER ${APP};
  CREATE ROLE ${MONITOR} LOGIN BYPASSRLS PASSWORD '${MONITOR}' IN ROLE pg_monitor, pg_read_all_data;
  ${[MONITOR, 'postgres']
    .map(
      (role) => `ALTER ROLE ${role} SET pg_stat_statements.track = none;
        ALTER ROLE ${role} SET log_transaction_sample_rate = 0;`,
    )
    .join('\n')}`;

const pathOf = (name: string, part: 'packages' | 'files' | 'data' | 'installed.json') =>
  join(cacheFolder(), name, part);

/** Returns the version of a program that is ready to start, or null. */
export function installedVersion(name: string): string | null {
  return readRecord<{ version: string }>(pathOf(name, 'installed.json'))?.version ?? null;
}

/** Installs the program, and leaves its files and a stopped cluster with its data in the cache. */
export async function prepare(name: string, program: Program): Promise<void> {
  const server = await RealPostgres.start({ ...SETTINGS, fsync: 'off' });
  try {
    rmSync(join(cacheFolder(), name), { recursive: true, force: true });
    mkdirSync(join(cacheFolder(), name), { recursive: true });
    const version = install(program.packages, pathOf(name, 'packages'));
    server.sql('postgres', SET_UP);
    const site = new Site(server, pathOf(name, 'packages'));
    await program.populate(site).finally(() => site.close(pathOf(name, 'files')));
    server.sql(APP, 'CREATE EXTENSION pg_stat_statements; VACUUM ANALYZE;');
    server.stopAndKeep(pathOf(name, 'data'));
    writeRecord(pathOf(name, 'installed.json'), { version });
  } finally {
    server.stop();
  }
}

/** Calls `use` with a fresh copy of the program's files and of its server, on one core. */
export async function withSite<T>(
  name: string,
  settings: Settings,
  use: (site: Site) => Promise<T>,
): Promise<T> {
  const all = { ...SETTINGS, fsync: 'on', ...settings };
  const server = await RealPostgres.startCopy(pathOf(name, 'data'), all, SERVER_CORE);
  const site = new Site(server, pathOf(name, 'packages'), pathOf(name, 'files'));
  try {
    server.sql(
      APP,
      `CREATE EXTENSION pg_prewarm;
       SELECT sum(pg_prewarm(oid)) FROM pg_class
       WHERE relowner = '${APP}'::regrole AND relkind IN ('r', 'i');
       DROP EXTENSION pg_prewarm;`,
    );
    return await use(site);
  } finally {
    await site.close();
    server.stop();
  }
}
