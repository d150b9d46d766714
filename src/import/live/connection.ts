/** A read-only connection to the server that is imported. */
import type { Client } from 'pg';
import { type Connected, connect } from '../../platform/connect/connect.ts';
import { ConnectError, ServerUnavailable } from '../../platform/connect/errors.ts';
import { ImportError } from '../reader.ts';
import { OWN_QUERY_MARK } from '../statements/text.ts';

export { isConnectionString as isServerUrl } from '../../platform/connect/connection-string.ts';

const STATEMENT_TIMEOUT_MS = 30_000;
/** Reading a definition waits behind DDL on its table; nothing should queue behind the import. */
const LOCK_TIMEOUT_MS = 2_000;

/** A query failed; the import continues without its result. */
export class QueryError extends Error {
  /** The SQLSTATE; empty if the connection failed. */
  readonly code: string;

  constructor(message: string, code: string) {
    super(message);
    this.code = code;
  }
}

/** The server could not be reached or refused the login. */
export class ConnectionError extends ImportError {}

export class Connection {
  /** `host:port/database`, for messages. */
  readonly label: string;
  readonly database: string;
  private readonly client: Client;

  private constructor({ client, label }: Connected) {
    this.client = client;
    this.database = client.database ?? '';
    this.label = label;
  }

  static async open(url: string): Promise<Connection> {
    try {
      return new Connection(await connect(url, { name: 'pgherd import' }));
    } catch (error) {
      if (!(error instanceof ConnectError)) throw error;
      const Kind = error instanceof ServerUnavailable ? ConnectionError : ImportError;
      throw new Kind(error.subject, error.why);
    }
  }

  /**
   * Runs one query in a read-only transaction of its own. The settings are local to it, so nothing
   * stays behind on a connection that a pooler hands to another client.
   */
  async query<Row>(sql: string): Promise<Row[]> {
    const marked = (text: string) => text.trim().replace(/\s/, ` ${OWN_QUERY_MARK} `);
    const begin = [
      'START TRANSACTION READ ONLY',
      `SET LOCAL statement_timeout = ${STATEMENT_TIMEOUT_MS}`,
      `SET LOCAL lock_timeout = ${LOCK_TIMEOUT_MS}`,
      'SET LOCAL search_path = pg_catalog',
      'SET LOCAL jit = off',
    ];
    try {
      await this.client.query(begin.map(marked).join('; '));
      return (await this.client.query(marked(sql))).rows as Row[];
    } catch (error) {
      const { message, code = '' } = error as Error & { code?: string };
      throw new QueryError(message, code);
    } finally {
      await this.client.query(marked('ROLLBACK TRANSACTION')).catch(() => {});
    }
  }

  async close(): Promise<void> {
    await this.client.end().catch(() => {});
  }
}
