/**
 * A pooler's CPU times on the reference CPU. README.md has the measurements.
 *
 * A query is two messages. It costs 24 us if the pooler sleeps before each, 14 us if it is busy,
 * and 15.5 to 17.5 us if it is busy and the query has to wait for a server.
 */
import { MICROSECOND, type Nanoseconds } from '../kernel/index.ts';
import { TLS_STATEMENT_TIME } from '../postgres/protocol/tls.ts';

/** Reading and forwarding one message. */
export const MESSAGE_COST = 7 * MICROSECOND;

/**
 * Decrypting a message and encrypting the one that goes the other way on the same connection. It
 * was measured in a backend, which makes the same calls to OpenSSL.
 */
export const TLS_COST = TLS_STATEMENT_TIME;

/** Sleeping in epoll_wait and waking up. */
export const POLL_COST = 5 * MICROSECOND;

/**
 * The CPU time that a host loses for each message of a busy pooler that shares its cores. The
 * pooler reads many messages after one poll, but forwards them one at a time, so each receiver
 * still wakes up and polls. Calibrated: pgbench took 24 us for a query through a busy PgBouncer,
 * and 12 us without it (experiment V9 in validation/fidelity).
 */
export const HANDOVER_COST = 6 * MICROSECOND;

/**
 * Accepting, setting up and later closing a socket. Calibrated: a connection with one query, or
 * four messages and two polls, cost PgBouncer 146 us (experiment V9 in validation/fidelity).
 */
export const SOCKET_COST = 146 * MICROSECOND - 4 * MESSAGE_COST - 2 * POLL_COST;

/**
 * PgBouncer stops watching a waiting client's socket, and later watches and reads it again: three
 * more system calls (sbuf.c: sbuf_pause, sbuf_continue).
 */
const PAUSE_COST = 1.5 * MICROSECOND;

/** Fetching a client's socket and buffer after they have left the CPU's caches. */
const COLD_CLIENT_COST = 2 * MICROSECOND;

/** The number of waiting clients at which half of `COLD_CLIENT_COST` applies; an estimate. */
const HALF_COLD = 300;

/** Returns the extra CPU time of a request that waits for a server behind `waiting` others. */
export function queueingCost(waiting: number, watchesWaiters: boolean): Nanoseconds {
  const cold = Math.round((COLD_CLIENT_COST * waiting) / (waiting + HALF_COLD));
  return watchesWaiters ? cold : PAUSE_COST + cold;
}
