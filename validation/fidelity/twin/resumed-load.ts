/**
 * Resumes an application while its stopped server is imported. The import reads the counters of the
 * `base` step, and then watches the load for some seconds, as it would on a live server.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';
import type { RealPostgres } from '../../../scripts/shared/real-postgres.ts';
import { OWN_QUERY_MARK } from '../../../src/import/statements/text.ts';
import type { Application } from './application.ts';
import { Clients } from './clients.ts';
import { DATABASE } from './server.ts';

const POLL_MS = 10;
/** At the applications' rates, the import watches for at most 4 s. */
const LOAD_MS = 5000;
const HAS_READ = `
  SELECT FROM pg_stat_statements WHERE strpos(query, $1) > 0 AND query LIKE '%pg_stat_database%'`;

/** Calls `startImport`, and starts the load once the import has read the counters. */
export async function withLoadAfterSnapshot<T>(
  server: RealPostgres,
  application: Application,
  startImport: () => Promise<T>,
): Promise<T> {
  const options = '-c pg_stat_statements.track=none';
  const observer = new pg.Client({ connectionString: server.url(DATABASE), options });
  await observer.connect();
  // One transaction keeps the polls out of the server's count of commits.
  await observer.query('BEGIN');
  let hasEnded = false;
  const imported = startImport().finally(() => {
    hasEnded = true;
  });
  const load = async () => {
    while (!hasEnded && !(await observer.query(HAS_READ, [OWN_QUERY_MARK])).rowCount)
      await sleep(POLL_MS);
    await observer.end();
    const clients = new Clients(server, application);
    await sleep(LOAD_MS);
    await clients.stop();
  };
  return (await Promise.all([imported, load()]))[0];
}
