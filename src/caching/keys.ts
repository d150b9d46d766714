/** Derives cache keys from statements: an entry is one row, named by its table and key. */

import type { RowId } from '../postgres/locking/row-locks.ts';
import type { Relation, Statement } from '../postgres/protocol/statement.ts';

/** The tables that one cache holds rows of. */
export interface CachedTables {
  has(relation: Relation): boolean;
  rowId(relation: Relation, key: number): RowId;
  /** The name of the table with this relation number, or of its partitioned table. */
  familyOf(relation: number): string;
  /** The memory that one of the table's entries takes. */
  entryBytes(relation: Relation): number;
}

/** The most rows of one statement that the application invalidates. */
const MOST_KEYS = 10_000;

/** Returns a statement with the keys that the application knows, not those of a shard. */
export function unsharded(statement: Statement): Statement {
  return statement.route?.whole() ?? statement;
}

export function readsTables({ verb, relation, details }: Statement): boolean {
  return verb === 'select' && (relation !== null || (details?.rows ?? null) !== null);
}

export function changesExistingRows({ verb, details }: Statement): boolean {
  const isUpsert = verb === 'insert' && details?.onConflict === 'update';
  return verb === 'update' || verb === 'delete' || isUpsert;
}

/** Returns why a cache cannot stand in for a statement, or null if it can. */
export function whyUncacheable(statement: Statement, inBlock: boolean): string | null {
  const { verb, relation, key, details } = statement;
  if (inBlock) return 'is inside a transaction block';
  if (relation === null || key <= 0) return 'does not select one row by its key';
  if (details === null) return null;
  if (verb === 'select' && details.rowLock !== null) return 'locks its row';
  if (details.result !== null) return 'stores its result in variables';
  const callsFunctions = details.effects !== null || details.routines !== null;
  return verb === 'select' && callsFunctions ? 'calls a function' : null;
}

/** Returns the keys of the rows that a statement changes, or null if it does not name them. */
export function changedKeys({ relation, key, details }: Statement): readonly number[] | null {
  if (relation === null) return null;
  const rows = details?.rows ?? null;
  if (key > 0 || rows === null) return key > 0 ? [key] : [];
  if (typeof rows === 'string' || rows.kind === 'copy') return null;
  if (rows.kind === 'list') return rows.list.filter((each) => each > 0);
  const first = Math.max(1, rows.first);
  const length = Math.max(0, rows.last - first + 1);
  return length > MOST_KEYS ? null : Array.from({ length }, (_, i) => first + i);
}
