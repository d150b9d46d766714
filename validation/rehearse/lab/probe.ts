/** Questions to a server, over its Unix socket, which no network fault affects. */
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';
import type { Host } from './host.ts';
import { POSTGRES_PORT } from './protocol.ts';

export type Role = 'primary' | 'read-only primary' | 'standby' | 'down';

const PERIOD_MS = 400;
const TIMEOUT_MS = 5000;

/** A probe that wrote would make a former primary diverge. */
const ROLE = `SELECT CASE WHEN pg_is_in_recovery() THEN 'standby'
  WHEN current_setting('transaction_read_only')::bool THEN 'read-only primary'
  ELSE 'primary' END AS role`;

/** Returns null if the server does not answer. */
async function inSession<T>(
  host: Host,
  database: string,
  use: (client: pg.Client) => Promise<T>,
): Promise<T | null> {
  const client = new pg.Client({
    host: `${host.plan.home}/socket`,
    port: POSTGRES_PORT,
    user: 'postgres',
    database,
    connectionTimeoutMillis: TIMEOUT_MS,
    query_timeout: TIMEOUT_MS,
  });
  client.on('error', () => {}); // The next query fails too.
  try {
    await client.connect();
    return await use(client);
  } catch {
    return null;
  } finally {
    void client.end();
  }
}

export function answerTo<T>(host: Host, text: string, database = 'postgres'): Promise<T | null> {
  const ask = (client: pg.Client) => client.query<[T]>({ text, rowMode: 'array' });
  return inSession(host, database, async (client) => (await ask(client)).rows[0]?.[0] ?? null);
}

/** Follows a server's role until the lab ends. */
export class RoleProbe {
  role: Role = 'down';
  readonly server: string;
  readonly host: Host;

  constructor(server: string, host: Host) {
    this.server = server;
    this.host = host;
    void this.watch();
  }

  private async watch(): Promise<never> {
    for (;;) {
      await inSession(this.host, 'postgres', async (client) => {
        client.on('error', () => {
          this.role = 'down';
        });
        for (;;) {
          this.role = (await client.query({ name: 'role', text: ROLE })).rows[0].role;
          await sleep(PERIOD_MS);
        }
      });
      this.role = 'down';
      await sleep(PERIOD_MS);
    }
  }
}
