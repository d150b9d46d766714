/** Which rows a statement is about and which locks it takes, as pure functions of the statement. */
import { type Access, rowsOf } from './access.ts';
import type { Costs } from './costs.ts';
import type { Table } from './heap/relation.ts';
import type { Passed } from './heap/stale-versions.ts';
import {
  ACCESS_SHARE,
  FOR_NO_KEY_UPDATE,
  FOR_UPDATE,
  type LockMode,
  ROW_EXCLUSIVE,
  ROW_SHARE,
  type RowLockMode,
} from './locking/lock-modes.ts';
import { type RowId, rowId } from './locking/row-locks.ts';
import type { Keys, Statement, StatementDetails, Verb } from './statement.ts';

/** Details of a statement about which there is nothing special. */
export const PLAIN: StatementDetails = {
  rows: null,
  plan: null,
  parts: [],
  opens: null,
  command: null,
  vacuum: null,
  tableCommand: null,
  advisory: null,
  foreignKeys: [],
  routines: null,
  job: null,
  routing: null,
  movesTo: null,
  isMove: false,
  strayKey: null,
  access: null,
  rowLock: null,
  changedBytes: 0,
  changedIndexes: [],
  isKeyGiven: false,
  onConflict: 'error',
  lockedRows: 'wait',
  sortedBytes: 0,
  settings: null,
  effects: null,
  result: null,
  savepoint: null,
  cursor: null,
  gid: null,
};

/** Whether a statement changes rows or definitions. */
export function changes(verb: Verb): boolean {
  const changesRows = verb === 'update' || verb === 'insert' || verb === 'delete';
  return changesRows || verb === 'alter' || verb === 'vacuum';
}

/** Whether a session is in no transaction block behind it. */
export function endsBlock(verb: Verb): boolean {
  return verb === 'commit' || verb === 'rollback' || verb === 'prepare transaction';
}

/** The lock of the table (manual, table 13.2). */
export function tableLockOf({ verb, details }: Statement): LockMode {
  if (verb !== 'select') return ROW_EXCLUSIVE;
  return details !== null && details.rowLock !== null ? ROW_SHARE : ACCESS_SHARE;
}

/** The lock of each row; null: it takes none. An INSERT has the key that it was given, if any. */
export function rowLockOf({ verb, details, key }: Statement): RowLockMode | null {
  switch (verb) {
    case 'update':
      return details?.rowLock ?? FOR_NO_KEY_UPDATE;
    case 'delete':
      return FOR_UPDATE;
    case 'insert':
      if (!details?.isKeyGiven || key === 0) return null;
      return details.onConflict === 'update' ? (details.rowLock ?? FOR_NO_KEY_UPDATE) : FOR_UPDATE;
    default:
      return details === null ? null : details.rowLock;
  }
}

/** Several rows in the order in which they are found: by key, each once; of VALUES as given. */
export function keysOf({ verb, key, details }: Statement, table: Table): readonly number[] {
  const { rows, access } = details!;
  if (rows === 'all' && key !== 0) return [key];
  if (rows === 'entries' || rows === 'all') {
    const every = { index: -1, from: 0, entries: table.heap.nextRow } as const;
    const found = [...rowsOf(table, access ?? { ...every, scan: 'index' })];
    return found.map((row) => row + 1);
  }
  const keys = rows as Keys;
  if (keys.kind === 'range') {
    const first = Math.max(1, keys.first);
    const last = Math.min(table.heap.nextRow, keys.last);
    return Array.from({ length: Math.max(0, last - first + 1) }, (_, i) => first + i);
  }
  if (keys.kind === 'copy') return [];
  if (verb === 'insert') return keys.list;
  return [...new Set(keys.list)].sort((a, b) => a - b);
}

/** Processor time of each row beyond the first. */
export function furtherRow({ verb, details }: Statement, costs: Costs): number {
  const { rows, rowLock } = details!;
  const kind = verb === 'select' && rowLock !== null ? 'lock' : verb;
  const isList = typeof rows === 'object' && rows !== null && rows.kind === 'list';
  return costs.furtherRow(kind as 'select') + (isList ? costs.furtherRow('scattered') : 0);
}

/** Processor time of what a row's key led to before it led to the row. */
export function timePast({ pages, entries, versions }: Passed, costs: Costs): number {
  if (entries === 0) return 0;
  const ofEntries = entries * costs.furtherRow('staleEntry');
  return pages * costs.pageHit + ofEntries + versions * costs.furtherRow('staleVersion');
}

/** The row of a key: of one that no row can have it is the next one, which does not live. */
export function rowOf(key: number, table: Table): number {
  return key >= 1 && Number.isSafeInteger(key) ? key - 1 : table.heap.nextRow;
}

/** The row of a statement's key, as locks know it. */
export function rowIdOf({ relation, key }: Statement): RowId {
  return rowId(relation!.index, key);
}

/** Rows that a scan has found are changed where they are. */
const FOUND: Access = { index: -1, scan: 'index', from: 0, entries: 0 };

/** A statement about one of several rows. */
export function aboutRow(statement: Statement, key: number): Statement {
  const { rows, access } = statement.details!;
  const isFound = rows === 'all' || rows === 'entries';
  const details = { ...statement.details!, rows: null, access: isFound ? FOUND : access };
  return { ...statement, key, details };
}

/** Whether it looks at tables (postgres.c: analyze_requires_snapshot, PortalStart). */
export function takesSnapshot({ verb }: Statement): boolean {
  if (verb === 'select' || verb === 'declare') return true;
  return verb === 'update' || verb === 'insert' || verb === 'delete';
}

/** Statements by what they touch of a core's caches. */
export const VISITS = {
  begin: 1,
  select: 2,
  update: 3,
  delete: 3,
  insert: 4,
  commit: 5,
  rollback: 5,
  set: 1,
  savepoint: 1,
  release: 1,
  'rollback to': 1,
  'replay position': 2,
  alter: 5,
  lock: 1,
  vacuum: 5,
  checkpoint: 5,
  declare: 2,
  fetch: 2,
  close: 1,
  'prepare transaction': 5,
  'commit prepared': 5,
  'rollback prepared': 5,
} as const;
