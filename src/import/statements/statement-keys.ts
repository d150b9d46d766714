/**
 * The primary keys that a statement takes and returns, and the links between statements that follow
 * from them. Await `loadParser()` first.
 */

import type { Clauses } from '../../sql/parse/clauses.ts';
import {
  findNodes,
  kindOf,
  type Node,
  namesOf,
  nodeAs,
  objectsIn,
  type RangeVar,
} from '../../sql/parse/parser.ts';
import { parseStatement } from '../../sql/parse/statement.ts';
import type { SchemaOutline, TableOutline } from '../table-outline.ts';
import { tableKey } from '../workload.ts';
import { isKeyPrefix, originOf, type TableColumn } from './key-columns.ts';

/** A parameter that holds the primary key of `table`, or one column of it. */
export interface KeyUse {
  readonly parameter: number;
  readonly table: TableOutline;
  /** The column of that primary key. */
  readonly keyColumn: string;
  /** The column of the statement's own table that the parameter meets. */
  readonly column: string;
  /** Whether it is the last column of a primary key that the statement looks up in full. */
  readonly isOwnKey: boolean;
  /** Whether it precedes another column of a key. A transaction has one value for all of these. */
  readonly isPrefix: boolean;
}

export interface StatementKeys {
  /** The parser's name, such as `InsertStmt`. */
  readonly kind: string;
  /** The table that is changed, or the only one that is read; null if there is none. */
  readonly table: TableOutline | null;
  readonly uses: readonly KeyUse[];
  /** The name in the result of each column of `table` that `\gset` can store. */
  readonly returned: ReadonlyMap<string, string>;
  /** Whether it takes rows of `table` with SKIP LOCKED. */
  readonly isClaim: boolean;
  /** The lock that it takes on existing rows of `table`; `exclusive` blocks references too. */
  readonly lock: 'update' | 'exclusive' | null;
  /** Whether it is an INSERT that always adds exactly one row. */
  readonly addsOneRow: boolean;
}

/**
 * How a statement depends on an earlier one.
 * - `finishes`: it updates or deletes the job that the earlier one claims.
 * - `consumes`: it claims or finishes the job that the earlier one inserts, so it runs elsewhere.
 * - `child`: it inserts a reference to the row whose key the earlier INSERT returns.
 * - `follows`: it takes a key of the table that the earlier one inserts into in any other way.
 * - `same key`: both take a key of one table, and it changes rows.
 */
export type Link = 'finishes' | 'consumes' | 'child' | 'follows' | 'same key';

/** Returns a function that gives the link between two of `statements`, or null if there is none. */
export function linksAmong<S extends { readonly sql: string }>(
  statements: readonly S[],
  schema: SchemaOutline,
): (earlier: S, later: S) => Link | null {
  const keys = new Map(statements.map((each) => [each, keysOf(each.sql, schema)]));
  const queues = new Set([...keys.values()].flatMap((each) => (each.isClaim ? [each.table] : [])));
  const linkOf = (a: StatementKeys, b: StatementKeys): Link | null => {
    if (a === b || a.table === null) return null;
    const changesRow = a.table === b.table && changesByKey(b);
    if (a.isClaim && changesRow) return 'finishes';
    if (a.kind === 'InsertStmt') {
      if (a.table === b.table && queues.has(a.table) && (b.isClaim || changesRow))
        return 'consumes';
      const isChild = b.kind === 'InsertStmt' && b.table !== a.table && takesKeyOf(b, a.table);
      if (isChild) return returnedKey(a) === undefined ? 'follows' : 'child';
      if (changesRow) return 'follows';
    }
    const isShared = a.uses.some((use) => isTelling(a, use) && takesKeyOf(b, use.table));
    return isShared && b.kind !== 'SelectStmt' ? 'same key' : null;
  };
  const from = (a: StatementKeys) => new Map([...keys].map(([later, b]) => [later, linkOf(a, b)]));
  const links = new Map([...keys].map(([earlier, a]) => [earlier, from(a)]));
  return (earlier, later) => links.get(earlier)!.get(later) ?? null;
}

export function takesKeyOf(keys: StatementKeys, table: TableOutline | null): boolean {
  return keys.uses.some((use) => use.table === table && isTelling(keys, use));
}

/** Unrelated statements have the same prefixes, so one counts only as a foreign key by itself. */
function isTelling({ table }: StatementKeys, { isPrefix, column }: KeyUse): boolean {
  return !isPrefix || table!.references.has(column);
}

/** The name of the primary key in the statement's result; undefined if it is not returned. */
export function returnedKey({ table, returned }: StatementKeys): string | undefined {
  return returned.get(table?.primaryKey.join() ?? '');
}

/**
 * The origin of the key column that a statement gives its value: the last column of a row that it
 * inserts, or of one that it searches for, locks and returns. Null if a parameter gives that value.
 */
export function producedKey(keys: StatementKeys): TableColumn | null {
  const { kind, table, uses, lock, returned } = keys;
  const last = table?.primaryKey.at(-1);
  if (last === undefined || uses.some(({ column }) => column === last)) return null;
  const produces = kind === 'InsertStmt' || (lock !== null && returned.has(last));
  return produces ? originOf(table!, last) : null;
}

function changesByKey({ kind, uses, isClaim }: StatementKeys): boolean {
  return kind !== 'SelectStmt' && !isClaim && uses.some(({ isOwnKey }) => isOwnKey);
}

export function keysOf(sql: string, schema: SchemaOutline): StatementKeys {
  return schema.keyCache.getOrInsertComputed(sql, () => readKeys(sql, schema));
}

function readKeys(sql: string, schema: SchemaOutline): StatementKeys {
  const { node, clauses } = parseStatement(sql);
  const kind = node === undefined ? '' : kindOf(node);
  const locked = new Set<unknown>(findNodes(findNodes(node, 'LockingClause'), 'RangeVar'));
  const tableOf = ({ schemaname, relname }: RangeVar) =>
    schema.tables.get(tableKey(schemaname, relname!));
  const relations = objectsIn(node).filter((each) => 'relname' in each && !locked.has(each));
  const tables = new Set((relations as RangeVar[]).flatMap((each) => tableOf(each) ?? []));
  const insert = nodeAs(node, 'InsertStmt');
  const change = insert ?? nodeAs(node, 'UpdateStmt') ?? nodeAs(node, 'DeleteStmt');
  const table = change ? tableOf(change.relation!) : tables.size === 1 ? [...tables][0] : undefined;
  if (node === undefined || table === undefined) {
    return {
      kind,
      table: null,
      uses: [],
      returned: new Map(),
      isClaim: false,
      lock: null,
      addsOneRow: false,
    };
  }
  const rows = nodeAs(insert?.selectStmt, 'SelectStmt')?.valuesLists ?? [];
  const columns = findNodes(insert?.cols, 'ResTarget').map(({ name }) => name!);
  const inserted = rows.flatMap((row) =>
    (nodeAs(row, 'List')?.items ?? []).map(
      (value, at): ColumnValue => [columns[at] ?? [...table.columns.keys()][at] ?? '', value],
    ),
  );
  // With several relations, an unqualified column could belong to any of them.
  const compared = insert === undefined && relations.length === 1 ? comparisons(node) : [];
  const { primaryKey } = table;
  const isLookup = primaryKey.every((name) => compared.some(([column]) => column === name));
  // The columns of a key come in the same order in every statement.
  compared.sort(([a], [b]) => primaryKey.indexOf(a) - primaryKey.indexOf(b));
  const uses = [...inserted, ...compared].flatMap(([column, value]): KeyUse[] => {
    const parameter = nodeAs(nodeAs(value, 'TypeCast')?.arg ?? value, 'ParamRef')?.number;
    const isLast = primaryKey.at(-1) === column;
    const parent = insert && primaryKey.length === 1 ? table.references.get(column) : undefined;
    const origin = parent ? originOf(parent, parent.primaryKey.join()) : originOf(table, column);
    // An INSERT makes its row new by the last column of the key.
    const isNew = insert !== undefined && isLast && origin?.table === table && !parent;
    if (parameter === undefined || origin === null || (isNew && origin.column === column))
      return [];
    const isOwnKey = isLookup && isLast && origin.table === table;
    const isPrefix = isKeyPrefix(table, column);
    return [
      { parameter, table: origin.table, keyColumn: origin.column, column, isOwnKey, isPrefix },
    ];
  });
  const skips = clauses.locks.some((each) => each.locked === 'skip');
  return {
    kind,
    table,
    uses,
    returned: returnedColumns(node, table),
    isClaim: skips && insert === undefined && !uses.some(({ isOwnKey }) => isOwnKey),
    lock: lockOf(node, clauses),
    addsOneRow: rows.length === 1 && insert?.onConflictClause === undefined,
  };
}

function lockOf(node: Node, { locks, sets }: Clauses): StatementKeys['lock'] {
  const strengths = locks.map(({ strength }) => strength);
  if ('DeleteStmt' in node || strengths.includes('update')) return 'exclusive';
  const updates = sets.some(({ cte }) => cte === null);
  const isLocking = strengths.some((strength) => strength !== 'key share');
  return updates || isLocking ? 'update' : null;
}

type ColumnValue = readonly [column: string, value: Node | undefined];

function comparisons(node: Node): ColumnValue[] {
  return findNodes(node, 'A_Expr').flatMap(({ kind, name, lexpr, rexpr }) => {
    const column = namesOf(nodeAs(lexpr, 'ColumnRef')?.fields).at(-1);
    const isEquality = kind === 'AEXPR_OP' && namesOf(name).join() === '=';
    return isEquality && column !== undefined ? [[column, rexpr] as const] : [];
  });
}

/** Empty if any column of the result has no name, because `\gset` stores all of them. */
function returnedColumns(node: Node, table: TableOutline): Map<string, string> {
  const body = Object.values(node)[0] as Record<string, unknown>;
  const clause = body['returningClause'] as { exprs?: Node[] } | undefined;
  const list = 'SelectStmt' in node ? body['targetList'] : (clause?.exprs ?? body['returningList']);
  const returned = new Map<string, string>();
  for (const item of (list ?? []) as Node[]) {
    const { name, val } = nodeAs(item, 'ResTarget')!;
    const fields = nodeAs(val, 'ColumnRef')?.fields;
    if (fields === undefined) {
      if (name === undefined && nodeAs(val, 'FuncCall') === undefined) return new Map();
      continue;
    }
    const isStar = 'A_Star' in fields.at(-1)!;
    for (const column of isStar ? table.columns.keys() : namesOf(fields).slice(-1)) {
      if (/^\w+$/.test(name ?? column)) returned.set(column, name ?? column);
    }
  }
  return returned;
}
