/**
 * Checks one backend's statements against the columns that ALTER TABLE has changed. A statement
 * that names a missing column fails with 42703. A prepared statement whose result has other columns
 * or types than when it was prepared fails with 0A000 until it is prepared again (plancache.c:
 * RevalidateCachedQuery).
 *
 * A dropped view gives 42P01, and an INSERT with more values than are left of its columns 42601.
 *
 * Left out: the columns of views, and the order of a result's columns.
 */
import { errorOf } from '../protocol/messages.ts';
import { preparedNameOf, SQL_PREPARE } from '../protocol/session-state.ts';
import { ERRORS, type ErrorResponse, type Statement } from '../protocol/statement.ts';
import type { SchemaHistory, SchemaSession } from '../storage/schema-history.ts';

/** The columns of one table that a statement uses. */
export interface ColumnUse {
  /** The indexes of the table, or of its partitions. */
  readonly tables: readonly number[];
  /** The types of the table's columns in the original schema, by name. */
  readonly types: ReadonlyMap<string, string>;
  readonly named: ReadonlySet<string>;
  /** The columns whose types determine the result's; 'all' for `*`. */
  readonly returned: ReadonlySet<string> | 'all';
  /** For the target of an INSERT without a column list, the number of values, if it is known. */
  readonly inserted?: number;
  /** For a view, its name in `SchemaHistory`. A view has no tables or columns here. */
  readonly view?: string;
}

const RESULT_CHANGED = errorOf('0A000', 'cached plan must not change result type');
const TOO_MANY_VALUES = errorOf('42601', 'INSERT has more expressions than target columns');
/** The result type of a statement on the original schema. */
const ORIGINAL = '';

export class ColumnChecks {
  private readonly session: SchemaSession;
  private readonly history: SchemaHistory;
  /** The result type of each prepared statement, by its name. */
  private readonly results = new Map<string, string>();
  /** Built-in statements are not tracked: they are taken to be prepared when the backend starts. */
  private readonly builtinResult: string | undefined;
  /** The name of the statement that the current execution prepares, if any. */
  private preparing: string | null = null;

  constructor(session: SchemaSession) {
    this.session = session;
    this.history = session.server.storage.database.history;
    this.builtinResult = this.history.columns.size === 0 ? ORIGINAL : undefined;
  }

  /** The error that rejects a statement, given as the client sent it; null if it may run. */
  before(statement: Statement): ErrorResponse | null {
    const { origin } = statement;
    if (!origin && this.history.columns.size === 0) return null;
    this.preparing = null;
    if (origin && (origin.creates | origin.ends) & SQL_PREPARE) this.deallocate(origin.sqlName);
    if (statement.isPreparedAgain) this.results.delete(origin?.sql ?? builtinName(statement));
    return this.check(statement);
  }

  /** Checks a statement again, since it may have waited for the lock of an ALTER TABLE. */
  after(statement: Statement): ErrorResponse | null {
    if (this.history.columns.size === 0) return null;
    if (this.preparing !== null) this.results.delete(this.preparing);
    return this.check(statement);
  }

  private deallocate(name: string | null): void {
    if (name === null || name === 'all') this.results.clear();
    else this.results.delete(name);
  }

  private check(statement: Statement): ErrorResponse | null {
    const { origin, relation, verb } = statement;
    const usesOf = origin ? origin.columns : relation?.builtinColumns?.[verb];
    if (usesOf === undefined) return null;
    let result = ORIGINAL;
    if (this.history.columns.size > 0) {
      for (const use of usesOf()) {
        const error = brokenUse(this.session, use);
        if (error !== null) return error;
        for (const [name, type] of changedTypes(this.session, use)) {
          if (use.returned === 'all' || use.returned.has(name)) result += `${name} ${type},`;
        }
      }
    }
    const name = origin?.sqlName ?? preparedNameOf(statement);
    if (name === null) return null;
    const prepared = this.results.get(name) ?? (origin ? undefined : this.builtinResult);
    if (prepared !== undefined) return prepared === result ? null : RESULT_CHANGED;
    this.results.set(name, result);
    this.preparing = name;
    return null;
  }
}

/** The error of a statement that uses a view or a column that is gone; otherwise null. */
export function brokenUse(session: SchemaSession, use: ColumnUse): ErrorResponse | null {
  const { view, types, named, inserted = 0 } = use;
  const { history } = session.server.storage.database;
  if (view !== undefined && history.stateOf(session, view) === 'dropped') {
    return ERRORS.undefinedTable;
  }
  let width = types.size;
  for (const [name, type] of changedTypes(session, use)) {
    if (type === null && named.has(name))
      return errorOf('42703', `column "${name}" does not exist`);
    width += Number(type !== null) - Number(types.has(name));
  }
  return inserted > width ? TOO_MANY_VALUES : null;
}

/** The columns that differ from the original schema, with their types; null if dropped. */
function changedTypes(session: SchemaSession, { tables, types }: ColumnUse) {
  const { history } = session.server.storage.database;
  const table = tables.find((each) => history.columns.has(each));
  if (table === undefined) return [];
  return [...history.columns.get(table)!.keys()].flatMap((name): [string, string | null][] => {
    const seen = history.typeOf(session, table, name);
    const type = seen === null || typeof seen === 'string' ? seen : (types.get(seen.of) ?? null);
    return type === (types.get(name) ?? null) ? [] : [[name, type]];
  });
}

function builtinName(statement: Statement): string {
  return preparedNameOf({ ...statement, prepared: true })!;
}
