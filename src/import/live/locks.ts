/** Reads definitions around the tables that another session has locked. */
import { type Connection, QueryError } from './connection.ts';
import { DEPENDENCIES, PARTS, USER_RELATION } from './schema-queries.ts';

/** The OIDs of the relations that cannot be opened. A lock that is only awaited blocks too. */
export const LOCKED = `
  SELECT relation FROM pg_locks WHERE locktype = 'relation' AND mode = 'AccessExclusiveLock'
    AND database = (SELECT oid FROM pg_database WHERE datname = current_database())`;

const LOCKED_TABLES = `
  SELECT 'pg_class:' || c.oid AS id, c.oid::regclass::text AS name FROM pg_class c
  WHERE c.oid IN (${LOCKED}) AND relkind IN ('r', 'p', 'v', 'm') AND ${USER_RELATION} ORDER BY 2`;

const LOCK_NOT_AVAILABLE = '55P03';
const MAX_ATTEMPTS = 3;

/** Repeats `read` if it times out on a lock, and calls `beforeRetry` in between. */
export async function retryingOnLocks<T>(
  read: () => Promise<T>,
  beforeRetry: () => Promise<void> = async () => {},
): Promise<T> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await read();
    } catch (error) {
      const isLocked = error instanceof QueryError && error.code === LOCK_NOT_AVAILABLE;
      if (!isLocked || attempt === MAX_ATTEMPTS) throw error;
      await beforeRetry();
    }
  }
}

/** Runs the queries of `DEFINITION_QUERIES` without the objects that a lock makes unreadable. */
export class DefinitionReader {
  /** The names of the tables and views that were found locked. */
  readonly locked = new Set<string>();
  /** The identifiers of those, and of all objects that need them. */
  readonly leftOut = new Set<string>();
  private readonly server: Connection;

  constructor(server: Connection) {
    this.server = server;
  }

  read(query: string): Promise<{ id: string; sql: string }[]> {
    // The condition is pushed down, so the definitions of those objects are never computed.
    const filtered = () =>
      `SELECT id, sql FROM (${query}) d WHERE id <> ALL ('{${[...this.leftOut].join()}}')`;
    return retryingOnLocks(
      () => this.server.query(this.leftOut.size === 0 ? query : filtered()),
      () => this.findLocked(),
    );
  }

  private async findLocked(): Promise<void> {
    const { server, leftOut } = this;
    for (const { id, name } of await server.query<{ id: string; name: string }>(LOCKED_TABLES)) {
      this.locked.add(name);
      leftOut.add(id);
    }
    const dependents = new Map<string, string[]>();
    for (const query of [DEPENDENCIES, PARTS]) {
      for (const { id, needs } of await server.query<{ id: string; needs: string }>(query))
        dependents.set(needs, [...(dependents.get(needs) ?? []), id]);
    }
    for (const id of leftOut) for (const each of dependents.get(id) ?? []) leftOut.add(each);
  }
}
