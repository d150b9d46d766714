/**
 * Functions that can give a transaction its ID although it changes no row (xid8funcs.c:
 * pg_current_xact_id; sequence.c: nextval_internal, do_setval).
 *
 * Left out: a sequence's values, its lock, its CACHE, and the values that written rows take.
 */
import type { Lsn } from '../lsn.ts';
import type { Backend } from '../protocol/backend.ts';
import { type ErrorResponse, errorOf } from '../protocol/messages.ts';
import { LOGGED_SEQUENCE_VALUES, SEQUENCE_BYTES } from '../wal/record-sizes.ts';

export interface XidCall {
  readonly does: 'pg_current_xact_id' | 'nextval' | 'setval';
  /** Tells sequences apart; empty if the name is not known. */
  readonly sequence: string;
  /** The call stands for over `LOGGED_SEQUENCE_VALUES` calls of nextval, so it writes a record. */
  readonly isRepeated?: boolean;
}

/** The last WAL record of a sequence. */
export interface SequenceLog {
  readonly lsn: Lsn;
  /** The values that the record covers and that have not been taken (log_cnt). */
  spare: number;
}

const FUNCTIONS: ReadonlyMap<string, XidCall['does']> = new Map([
  ['pg_current_xact_id', 'pg_current_xact_id'],
  ['txid_current', 'pg_current_xact_id'],
  ['nextval', 'nextval'],
  ['setval', 'setval'],
] as const);

export function isXidFunction(name: string): boolean {
  return FUNCTIONS.has(name);
}

/** Describes a call of a function for which `isXidFunction` holds. */
export function xidCallOf(name: string, sequence: string): XidCall {
  const bare = sequence.replaceAll('"', '').replace(/^public\./, '');
  return { does: FUNCTIONS.get(name)!, sequence: bare };
}

/** Executes a call. Returns the error that ends the statement, if any. */
export function callForXid(backend: Backend, call: XidCall): ErrorResponse | null {
  const { server, transaction } = backend;
  const { does, sequence } = call;
  if (does === 'pg_current_xact_id') {
    if (!server.inRecovery) return requestXid(backend);
    return errorOf('25006', 'cannot execute pg_current_xact_id() during recovery');
  }
  if (server.inRecovery || transaction.isReadOnly)
    return errorOf('25006', `cannot execute ${does}() in a read-only transaction`);
  const { wal, sequenceLogs } = server;
  const last = does === 'nextval' && !call.isRepeated ? sequenceLogs.get(sequence) : undefined;
  // Replay begins at the last checkpoint, so an older record covers nothing.
  if (last !== undefined && last.spare > 0 && last.lsn > wal.redoLsn) {
    last.spare--;
    return null;
  }
  const error = requestXid(backend);
  if (error !== null) return error;
  transaction.hasOnlyXid = false; // the commit waits for the record's flush
  const lsn = wal.insert(SEQUENCE_BYTES, 'Sequence/LOG');
  sequenceLogs.set(sequence, { lsn, spare: does === 'nextval' ? LOGGED_SEQUENCE_VALUES : 0 });
  return null;
}

/** Gives the top-level transaction an ID, unless wraparound protection refuses one. */
function requestXid({ server, transaction }: Backend): ErrorResponse | null {
  const error = transaction.hasXid ? null : server.autovacuum.refusal();
  if (error === null) transaction.requestXid();
  return error;
}
