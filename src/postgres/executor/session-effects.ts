/**
 * Effects of a statement on its session rather than on tables: pg_sleep (misc.c), set_config,
 * DISCARD ALL (discard.c) and NOTIFY (async.c: PreCommit_Notify).
 *
 * `../notifications.ts` delivers the notifications of invalidation triggers.
 */
import { type Nanoseconds, NEVER } from '../../kernel/index.ts';
import { SESSION_SETTINGS } from '../guc/session-settings.ts';
import { callAdvisory } from '../locking/advisory-locks.ts';
import { ACCESS_EXCLUSIVE } from '../locking/lock-modes.ts';
import { lockError } from '../partitioning/opening.ts';
import type { Backend } from '../protocol/backend.ts';
import { ERRORS, type ErrorResponse, type TransactionSettings } from '../protocol/statement.ts';
import { CPU, PG_SLEEP } from '../waits.ts';
import { callServer, type ServerCall } from './server-calls.ts';
import { callForXid, type XidCall } from './xid-calls.ts';

/** Effects that follow the statement's work on tables, before its transaction ends. */
export interface SessionEffects {
  readonly sleep?: Nanoseconds;
  /** One entry for each call of set_config. */
  readonly settings?: readonly TransactionSettings[];
  readonly notifies?: boolean;
  readonly listens?: boolean;
  /** LISTEN on the channel of the invalidation triggers. */
  readonly receivesRows?: boolean;
  readonly discardsAll?: boolean;
  readonly calls?: readonly ServerCall[];
  readonly xidCalls?: readonly XidCall[];
}

type Finishing = Generator<undefined, ErrorResponse | null, undefined>;

export const RESET_ALL: TransactionSettings = {
  isForSession: true,
  resets: [...SESSION_SETTINGS.values()],
};

const UNLOCK_ALL = { does: 'unlock all', isShared: false, isOfTransaction: false } as const;

/** Applies the effects; returns the error that ends the statement, if any. */
export function* applyEffects(backend: Backend, effects: SessionEffects): Finishing {
  const { server, transaction, owner } = backend;
  if (server.inRecovery && (effects.notifies || effects.listens)) return ERRORS.inRecovery;
  if (effects.discardsAll) {
    if (transaction.inBlock) return ERRORS.discardInBlock;
    transaction.set(RESET_ALL);
    server.notifications.unlisten(backend);
    yield* callAdvisory(server.locks, owner, UNLOCK_ALL, 0);
  }
  for (const settings of effects.settings ?? []) {
    const error = transaction.set(settings);
    if (error !== null) return error;
  }
  for (const call of effects.xidCalls ?? []) {
    const error = callForXid(backend, call);
    if (error !== null) return error;
  }
  for (const call of effects.calls ?? []) {
    const error = yield* callServer(backend, call);
    if (error !== null) return error;
  }
  if (effects.receivesRows) server.notifications.listen(backend);
  if (effects.notifies) transaction.notifies = true;
  return effects.sleep ? yield* sleep(backend, effects.sleep) : null;
}

/** The backend keeps its snapshot and its locks; a cancellation or a timeout ends the sleep. */
export function* sleep(backend: Backend, duration: Nanoseconds): Finishing {
  const { server, transaction, owner, wait } = backend;
  const { sim } = server.context;
  const until = Math.min(sim.now + duration, NEVER);
  const checkInterval = server.settings.client_connection_check_interval || NEVER;
  wait.now(PG_SLEEP);
  while (sim.now < until && transaction.cancellation === null) {
    const checkAt = sim.now + checkInterval;
    backend.sleepTicket = sim.park(Math.min(until, owner.cancelAt, checkAt));
    yield;
    if (sim.now >= checkAt && backend.isGone()) owner.cancelAt = sim.now;
  }
  wait.now(CPU);
  return transaction.cancellation;
}

/**
 * Before its commit record, a transaction that has notified takes a transaction ID and one lock
 * for the whole server. It holds the lock through the WAL flush and the wait for standbys, so such
 * transactions commit one at a time.
 */
export function* lockNotifyQueue({ server, transaction, owner }: Backend): Finishing {
  transaction.assignXid();
  if (transaction.cancellation === null) owner.cancelAt = NEVER; // no statement_timeout in COMMIT
  const request = server.locks.lockInTable(owner, 'object', 0, ACCESS_EXCLUSIVE);
  const outcome = yield* server.locks.finish(owner, request);
  return outcome === 'granted' ? null : lockError(outcome, server, transaction);
}
