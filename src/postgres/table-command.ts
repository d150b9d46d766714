/**
 * LOCK TABLE, and those forms of ALTER TABLE that leave the rows as they are (lockcmds.c;
 * tablecmds.c: AlterTableGetLockLevel, ATRewriteTables). By itself each takes a moment, but it has
 * to get its lock first: it waits for whoever holds the table in a mode that conflicts, and
 * whoever comes later waits behind it, readers too where it wants ACCESS EXCLUSIVE.
 *
 * Kept: the mode of each form; the look at all rows under that lock where a constraint has to hold
 * for them; the catalogs' records and images; standbys hear of an ACCESS EXCLUSIVE lock. Left out:
 * what a new column or constraint means to other statements, and that their plans are made anew;
 * what a CHECK takes for each row (a fifth of the look); the rows that VALIDATE looks up in another
 * table; what rewrites the table or builds an index.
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

/** A command about the table of its statement. */
export interface TableCommand {
  readonly lock: LockMode;
  /** False: NOWAIT. */
  readonly waits: boolean;
  /** What ALTER TABLE writes in the catalogs; null: LOCK TABLE. */
  readonly change: CatalogChange | null;
  /** Whether it looks at all rows. */
  readonly scans: boolean;
  /** Null: the columns stay. */
  readonly columns: ColumnChange | null;
}

/** Of an ALTER within a block (psql's \timing, least of several; version 15.18). */
const ALTER_TIME = 110 * MICROSECOND;

/** Does what is commanded about a table, up to its commit. */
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

/** Gets the lock, and tells of a wait as long as those that log_lock_waits tells of. */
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

/** Who has the table, of several the one whose transaction began first. */
function holderOf({ locks, backends }: Server, index: number): string {
  const owners = locks.holdersOf(index);
  const [oldest] = [...backends]
    .filter(({ owner }) => owners.includes(owner))
    .sort((a, b) => a.transaction.startedAt - b.transaction.startedAt);
  if (oldest === undefined) return '';
  const since = (oldest.transaction.startedAt / SECOND).toFixed(3);
  return `held by backend ${oldest.proc.entry.own.name}, in a transaction since ${since} s; `;
}
