/**
 * LOCK TABLE, and the forms of ALTER TABLE that do not rewrite rows (lockcmds.c; tablecmds.c:
 * AlterTableGetLockLevel, ATRewriteTables). Each is quick, but first waits for conflicting lock
 * holders. Later requests queue behind it, including readers if it wants ACCESS EXCLUSIVE.
 *
 * Models each form's lock mode, the table scan under that lock to validate a constraint, catalog
 * WAL records and full-page images, and logging ACCESS EXCLUSIVE for standbys.
 *
 * Left out: the effect of a new column or constraint on other statements, and their replanning;
 * evaluating a CHECK per row (a fifth of the scan); VALIDATE's lookups in another table; table
 * rewrites and index builds.
 */
import { MICROSECOND, SECOND } from '../kernel/index.ts';
import type { ColumnChange } from './heap/changed-columns.ts';
import {
  ACCESS_EXCLUSIVE,
  LOCK_MODE_NAMES,
  type LockMode,
  ROW_EXCLUSIVE,
} from './locking/lock-modes.ts';
import type { CatalogChange } from './partitioning/catalog-pages.ts';
import type { Definer } from './partitioning/definition.ts';
import { lockError } from './partitioning/opening.ts';
import type { Server } from './server.ts';
import { ERRORS, type ErrorResponse } from './statement.ts';
import { scanTable } from './table-scan.ts';

/** A LOCK TABLE or ALTER TABLE on the statement's table. */
export interface TableCommand {
  readonly lock: LockMode;
  /** False for NOWAIT. */
  readonly waits: boolean;
  /** The catalog change of an ALTER TABLE; null for LOCK TABLE. */
  readonly change: CatalogChange | null;
  /** Whether the command scans the whole table. */
  readonly scans: boolean;
  /** Null if the columns do not change. */
  readonly columns: ColumnChange | null;
}

/** CPU time of an ALTER in a transaction block (psql's \timing, minimum of several runs, 15.18). */
const ALTER_TIME = 110 * MICROSECOND;

/** Executes the command, excluding its commit. Returns the error, or null on success. */
export function* executeTableCommand(
  definer: Definer,
  { lock, waits, change, scans, columns }: TableCommand,
  index: number,
): Generator<undefined, ErrorResponse | null, undefined> {
  const { server, owner, transaction } = definer;
  const { locks, costs, host, group, storage } = server;
  if (server.inRecovery && lock > ROW_EXCLUSIVE) return ERRORS.lockInRecovery;
  if (change === null && !transaction.inBlock) return ERRORS.lockOutsideBlock;
  if (waits) {
    const error = yield* waitForTable(definer, lock, index);
    if (error !== null) return error;
  } else if (!locks.tryLockRelation(owner, index, lock)) return ERRORS.relationLocked;
  if (lock === ACCESS_EXCLUSIVE) transaction.logLock(index);
  if (change === null) return null;
  if (scans) yield* scanTable(definer, storage.tables[index]!);
  if (transaction.cancellation !== null) return transaction.cancellation;
  transaction.assignXid();
  const images = storage.database.catalogPages.change(server.wal, change, index);
  if (columns !== null) {
    const table = storage.tables[index]!;
    definer.changes.define(() => table.columns.change(columns, server.wal.insertLsn));
  }
  yield host.cpu.serve(ALTER_TIME + Math.round(images * costs.fullPageImage), group);
  return null;
}

/** Acquires the table lock and logs waits of at least deadlock_timeout, like log_lock_waits. */
function* waitForTable({ server, owner, transaction }: Definer, lock: LockMode, index: number) {
  const { locks, context, settings, storage, name } = server;
  const began = context.sim.now;
  const request = locks.lockRelation(owner, index, lock);
  const holder = request === 'wait' && lock === ACCESS_EXCLUSIVE ? holderOf(server, index) : '';
  const outcome = yield* locks.finish(owner, request);
  const waited = context.sim.now - began;
  if (waited >= settings.deadlock_timeout) {
    const what = `${LOCK_MODE_NAMES[lock]} on ${storage.tables[index]!.definition.name}`;
    const wait = `waited ${(waited / SECOND).toFixed(1)} s for ${what}`;
    const behind = `requests queued behind it: ${locks.waitersFor(index)}`;
    context.sim.trace.note('lock', `${name}: ${wait}; ${holder}${behind}`);
  }
  return outcome === 'granted' ? null : lockError(outcome, server, transaction);
}

/** Describes the lock holder with the oldest transaction; empty if no backend holds the lock. */
function holderOf({ locks, backends }: Server, index: number): string {
  const owners = locks.holdersOf(index);
  const [oldest] = [...backends]
    .filter(({ owner }) => owners.includes(owner))
    .sort((a, b) => a.transaction.startedAt - b.transaction.startedAt);
  if (oldest === undefined) return '';
  const since = (oldest.transaction.startedAt / SECOND).toFixed(3);
  return `held by backend ${oldest.proc.entry.own.name}, in a transaction since ${since} s; `;
}
