/**
 * Finds the indexes that a workload's scripts build and drop. New ones are created while the tables
 * are still empty, and hidden from the planner by marking them invalid.
 */
import type { Factor } from '../../compile/replans/model.ts';
import {
  CATALOG_QUERY,
  type Catalog,
  catalogSchema,
  tableName,
} from '../../compile/tables/catalog.ts';
import { nodeAs, parseSql, scanSql } from '../../parse/parser.ts';
import { qualified, withoutConcurrently } from '../schema/rewrite.ts';
import type { PlanningSession } from '../session.ts';

/** A factor, and how to show it to the planner. */
export interface Switch {
  readonly factor: Factor;
  /** The commands that lead from state 0 to each later state. */
  readonly commands: readonly (readonly string[])[];
  /** For statistics, the columns that each later state is wrong about. */
  readonly believed?: readonly (readonly string[])[];
}

export interface IndexSwitches {
  readonly switches: readonly Switch[];
  /** The catalog with the new indexes. */
  readonly catalog: Catalog;
  /** The commands that hide the new indexes. */
  readonly hide: readonly string[];
}

interface IndexRow {
  readonly oid: number;
  readonly schema: string;
  readonly name: string;
  readonly table: string;
  /** The index itself, and the partitioned indexes that it is a part of. */
  readonly above: readonly number[];
}

const INDEXES = `SELECT c.oid::int8::float8 AS oid, n.nspname AS schema, c.relname AS name,
    t.relname AS table,
    to_json(ARRAY(SELECT relid::int8 FROM pg_partition_ancestors(c.oid)) || c.oid::int8) AS above
  FROM pg_index i JOIN pg_class c ON c.oid = i.indexrelid JOIN pg_class t ON t.oid = i.indrelid
    JOIN pg_namespace n ON n.oid = c.relnamespace
  WHERE n.nspname NOT IN ('pg_catalog', 'pg_toast') ORDER BY 1`;

/** An index on a table or column that a script adds cannot serve a planned statement. */
const NAMES_SOMETHING_NEW = ['42P01', '42703'];
const HAS_DEPENDENTS = '2BP01';

export async function indexSwitches(
  session: PlanningSession,
  original: Catalog,
  statements: readonly string[],
): Promise<IndexSwitches> {
  if (statements.length === 0) return { switches: [], catalog: original, hide: [] };
  const existing = await indexesIn(session);
  const gone = await droppedBy(session, statements, existing);
  const built = new Map<string, readonly IndexRow[]>();
  let known = existing;
  for (const sql of statements) {
    if (!(await build(session, sql))) continue;
    const now = await indexesIn(session);
    const added = without(now, known);
    if (added.length > 0) built.set(sql, added);
    known = now;
  }
  const whole = catalogSchema.parse((await session.must(CATALOG_QUERY))[0]!['catalog']);
  const partsOf = (rows: readonly IndexRow[]) =>
    rows.flatMap(({ schema, name, table }) => {
      const own = whole.tables.find((each) => each.schema === schema && each.name === table);
      const index = own?.indexes.find((each) => each.name === name);
      if (own?.kind !== 'r' || index === undefined) return [];
      return [{ table: tableName(own), index: { ...index, file: null } }];
    });
  const switches: Switch[] = [
    ...[...built].map(([key, rows]) => ({
      factor: { kind: 'built' as const, key, parts: partsOf(rows) },
      commands: [[setValid(rows, true)]],
    })),
    ...gone.map((index) => {
      const rows = existing.filter(({ above }) => above.includes(index.oid));
      const factor = { kind: 'dropped' as const, key: tableName(index), parts: partsOf(rows) };
      return { factor, commands: [[setValid(rows, false)]] };
    }),
  ];
  const hide = [...built.values()].map((rows) => setValid(rows, false));
  return { switches, catalog: whole, hide };
}

async function indexesIn(session: PlanningSession): Promise<readonly IndexRow[]> {
  return (await session.must(INDEXES)) as unknown as readonly IndexRow[];
}

function without(rows: readonly IndexRow[], others: readonly IndexRow[]): IndexRow[] {
  const oids = new Set(others.map(({ oid }) => oid));
  return rows.filter(({ oid }) => !oids.has(oid));
}

function setValid(rows: readonly IndexRow[], isValid: boolean): string {
  const oids = rows.map(({ oid }) => oid).join(', ');
  return `UPDATE pg_index SET indisvalid = ${isValid} WHERE indexrelid IN (${oids})`;
}

function nodeOf(sql: string) {
  const parsed = parseSql(sql);
  return parsed.ok ? parsed.value[0]?.node : undefined;
}

/** Runs the statements and undoes them. Returns the indexes, but not their parts, that vanish. */
async function droppedBy(
  session: PlanningSession,
  statements: readonly string[],
  existing: readonly IndexRow[],
): Promise<IndexRow[]> {
  await session.must('SAVEPOINT dropping');
  for (const sql of statements) {
    const node = nodeOf(sql);
    if (node === undefined) continue;
    const answer = await session.guarded(withoutConcurrently(sql, node));
    // A script drops the views on a column first, with statements that are not run here.
    if (!answer.ok && answer.error.code === HAS_DEPENDENTS) {
      await session.guarded(`${sql.replace(/;\s*$/, '')} CASCADE`);
    }
  }
  const gone = without(existing, await indexesIn(session));
  await session.must('ROLLBACK TO dropping; RELEASE dropping');
  return gone.filter(({ above }) => new Set(above).size === 1);
}

/** Creates the index of a statement, under another name if need be. False if it builds none. */
async function build(session: PlanningSession, sql: string): Promise<boolean> {
  const node = nodeOf(sql);
  if (node === undefined) return false;
  const index = nodeAs(node, 'IndexStmt');
  const forms = index ? createForms(sql, index.unique === true, index.idxname) : addForms(sql);
  let why = '';
  for (const form of forms) {
    const answer = await session.guarded(form);
    if (answer.ok) return true;
    if (NAMES_SOMETHING_NEW.includes(answer.error.code ?? '')) return false;
    why = answer.error.message;
  }
  if (why !== '') {
    session.warn(
      { kind: 'schema' },
      -1,
      { kind: 'index', name: `of ${sql}` },
      `is not used by any plan: ${why}`,
      'plan',
    );
  }
  return false;
}

function createForms(sql: string, unique: boolean, name: string | undefined): string[] {
  const scanned = scanSql(sql);
  const on = scanned.ok ? scanned.value.find(({ text }) => /^on$/i.test(text)) : undefined;
  if (on === undefined) return [];
  const names = name === undefined ? [''] : [qualified(name), ''];
  return names.map(
    (each) => `CREATE ${unique ? 'UNIQUE ' : ''}INDEX ${each} ${sql.slice(on.start)}`,
  );
}

/** The index of ALTER TABLE ... ADD UNIQUE or ADD PRIMARY KEY, without the constraint. */
function addForms(sql: string): string[] {
  const { relation, cmds = [] } = nodeAs(nodeOf(sql), 'AlterTableStmt') ?? {};
  const [keys] = cmds.flatMap((each) => {
    const { contype, keys } = nodeAs(nodeAs(each, 'AlterTableCmd')?.def, 'Constraint') ?? {};
    return (contype === 'CONSTR_UNIQUE' || contype === 'CONSTR_PRIMARY') && keys ? [keys] : [];
  });
  if (keys === undefined) return [];
  const columns = keys.map((key) => qualified(nodeAs(key, 'String')!.sval));
  const table = qualified(relation!.schemaname, relation!.relname);
  return [`CREATE UNIQUE INDEX ON ${table} (${columns.join(', ')})`];
}
