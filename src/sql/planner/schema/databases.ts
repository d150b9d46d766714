/** Chooses one database of a script that connects to several, and its clients' search_path. */

import type { StatementRequest } from '../../compile/request.ts';
import { quoted } from '../../compile/tables/statistics.ts';
import { nodeAs, objectsIn, parseSql, type RangeVar } from '../../parse/parser.ts';
import type { PlanningSession } from '../session.ts';
import type { DefaultPath, Section } from './script.ts';

export interface Database {
  /** Null if the script never connects. */
  readonly name: string | null;
  readonly sections: readonly Section[];
  /** The other databases that have tables, which are not loaded. */
  readonly others: readonly string[];
}

/**
 * Returns the database that has most of the tables that the statements name, or else the most
 * tables. Whatever comes before the first `\connect` is loaded in any case.
 */
export function chooseDatabase(
  sections: readonly Section[],
  statements: readonly StatementRequest[],
): Database {
  const names = [...new Set(sections.flatMap(({ database }) => database ?? []))];
  if (names.length <= 1) return { name: names[0] ?? null, sections, others: [] };
  const used = new Set(
    statements.flatMap(({ sql }) => relationsIn(sql)).map((each) => each.relname),
  );
  const ranked = names
    .map((name) => {
      const tables = sections.filter(({ database }) => database === name).flatMap(tablesOf);
      return { name, tables: tables.length, used: tables.filter((each) => used.has(each)).length };
    })
    .sort((a, b) => b.used - a.used || b.tables - a.tables);
  const { name } = ranked[0]!;
  return {
    name,
    sections: sections.filter(({ database }) => database === null || database === name),
    others: ranked.slice(1).flatMap((each) => (each.tables > 0 ? [each.name] : [])),
  };
}

/** The names of the tables that a section creates. */
export function tablesOf({ steps }: Section): string[] {
  return steps.flatMap((step) =>
    step.kind === 'run' ? (nodeAs(step.node, 'CreateStmt')?.relation?.relname ?? []) : [],
  );
}

function relationsIn(sql: string): RangeVar[] {
  const parsed = parseSql(sql);
  return parsed.ok ? objectsIn(parsed.value).filter((each) => 'relname' in each) : [];
}

/**
 * A dump without --create does not have the database's search_path. Returns the schemas to add to
 * it: each is the only one with a table that a statement names and that the path does not find.
 */
export async function guessSchemas(
  session: PlanningSession,
  statements: readonly StatementRequest[],
): Promise<string[]> {
  const bare = statements
    .flatMap(({ sql }) => relationsIn(sql))
    .flatMap(({ relname, schemaname }) => (schemaname === undefined ? quoted(relname!) : []));
  const rows = await session.must(`SELECT DISTINCT min(n.nspname::text) AS schema
    FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
    WHERE c.relname = ANY (ARRAY[${bare.join(', ')}]::name[])
      AND c.relkind IN ('r', 'p', 'm', 'v') AND n.nspname <> 'information_schema'
    GROUP BY c.relname HAVING count(*) = 1 AND NOT bool_or(pg_table_is_visible(c.oid))
    ORDER BY 1`);
  const schemas = rows.map(({ schema }) => schema as string);
  if (schemas.length > 0) {
    const why =
      `is assumed to include ${schemas.join(', ')}; to set it, add ` +
      'ALTER DATABASE name SET search_path = ... to the schema';
    session.warn({ kind: 'schema' }, -1, { kind: "clients' search_path", name: '' }, why, 'none');
  }
  return schemas;
}

/**
 * The schemas that clients search. A scenario names no role, so the defaults of all roles count:
 * first if they agree, as they override the database's, and otherwise last.
 */
export function clientPath(paths: readonly DefaultPath[], database: Database): string[] {
  const relevant = paths.filter((path) => !database.others.includes(path.database ?? ''));
  const own = relevant.findLast(({ isForRole }) => !isForRole)?.schemas ?? [];
  const base = own.length > 0 ? own : ['public'];
  const ofRoles = relevant.filter(({ isForRole }) => isForRole).map(({ schemas }) => schemas);
  const doAgree = new Set(ofRoles.map(String)).size === 1;
  return doAgree ? [...ofRoles[0]!, ...base, 'public'] : [...base, ...ofRoles.flat(), 'public'];
}
