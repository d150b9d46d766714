/**
 * Formats a pooler process's connections as PgBouncer's SHOW CLIENTS and SHOW SERVERS do (admin.c:
 * socket_row). Addresses, pointers and wall-clock times are omitted.
 */
import type { Nanoseconds } from '../kernel/index.ts';
import type { Pool } from './pool.ts';
import type { PoolerProcess } from './process.ts';

const COLUMNS = ['type', 'user', 'database', 'state', 'wait', 'wait_us', 'close_needed'];

/** The real names of the server states that the model names differently. */
const SERVER_STATES: Readonly<Record<string, string>> = {
  login: 'new',
  canceled: 'being_canceled',
};

/** Returns the header and one line per client that has joined a pool. */
export function showClientsTable(process: PoolerProcess): string[][] {
  const lines = [...process.clients()].flatMap(({ pool, state, requestedAt }) => {
    if (pool === null || state === 'closed') return [];
    const waited = state === 'waiting' ? process.sim.now - requestedAt : 0;
    return [['C', ...ownerOf(pool), state, ...waitOf(waited), '0']];
  });
  return [COLUMNS, ...lines];
}

/** Returns the header and one line per server connection. */
export function showServersTable({ pools }: PoolerProcess): string[][] {
  const lines = [...pools.values()].flatMap((pool) =>
    [...pool.servers].map(({ state, isOutdated }) => [
      ...['S', ...ownerOf(pool), SERVER_STATES[state] ?? state],
      ...[...waitOf(0), isOutdated ? '1' : '0'],
    ]),
  );
  return [COLUMNS, ...lines];
}

function ownerOf(pool: Pool): string[] {
  const { user, database } = pool.row();
  return [user, database];
}

/** Splits a time into whole seconds and microseconds. */
function waitOf(time: Nanoseconds): string[] {
  const microseconds = Math.round(time / 1000);
  return [Math.floor(microseconds / 1e6), microseconds % 1e6].map(String);
}
