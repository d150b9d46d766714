/** The disposable server that the examples of the manual reach as `$DATABASE_URL`. */
import { RealPostgres } from '../shared/real-postgres.ts';
import { commandsOf } from './page.ts';

const DATABASE = 'shop';

export const needsServer = (text: string): boolean =>
  commandsOf(text).some(({ line }) => /\$\{?DATABASE_URL/.test(line));

/** Starts a server with pgbench's tables, and the statistics of a short load on them. */
export async function startServer(): Promise<{ url: string; stop(): void }> {
  const server = await RealPostgres.start({ shared_preload_libraries: 'pg_stat_statements' });
  const url = server.url(DATABASE);
  server.sql('postgres', `CREATE DATABASE ${DATABASE}`);
  server.run('pgbench', ['--initialize', '--quiet', url]);
  server.sql(DATABASE, 'CREATE EXTENSION pg_stat_statements; SELECT pg_stat_statements_reset()');
  server.sql(DATABASE, 'SELECT pg_stat_reset()');
  server.run('pgbench', ['--transactions=500', '--no-vacuum', url]);
  return { url, stop: () => server.stop() };
}
