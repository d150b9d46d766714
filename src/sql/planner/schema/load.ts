/**
 * Loads a workload's schema into the planning server, and leaves a transaction open in which the
 * tables are empty and the session looks like a new client's.
 *
 * A small schema of plain definitions loads inside that transaction, so that a rollback removes it.
 * Any other is committed as psql would commit it, and the caller must discard the database.
 */

import { MOST_TABLES, type PlanRequest } from '../../compile/request.ts';
import {
  CATALOG_QUERY,
  type Catalog,
  catalogSchema,
  DOMAINS_QUERY,
  tableName,
  VIEWS_QUERY,
} from '../../compile/tables/catalog.ts';
import type { Facts } from '../../compile/tables/facts.ts';
import { quoted } from '../../compile/tables/statistics.ts';
import { kindOf } from '../../parse/parser.ts';
import type { PlanningSession } from '../session.ts';
import { chooseDatabase, clientPath, type Database, guessSchemas, tablesOf } from './databases.ts';
import { dumpedFacts } from './dump-statistics.ts';
import { readMigrations } from './migrations.ts';
import { qualified } from './rewrite.ts';
import { SchemaRunner } from './runner.ts';
import { calledFunction, readSchema, type SchemaCommand } from './script.ts';
import { versionErrors } from './versions.ts';

export interface LoadedSchema {
  readonly catalog: Catalog;
  /** Row counts and statistics that the schema's text reveals. */
  readonly dumped: Facts;
  /** A hint for a statement's error that a skipped object may explain; otherwise null. */
  hintFor(message: string): string | null;
}

const SCHEMA = { kind: 'schema' } as const;

/** Savepoints get slower as a transaction grows, so longer schemas are committed. */
const MOST_ENCLOSED_COMMANDS = 500;

/** Statements that run code, end transactions, or whose effect needs a commit. */
const NEEDS_OWN_DATABASE =
  /^(Transaction|Do|Call|Select|Insert|Update|Delete|Merge|AlterEnum|Execute|Explain|Discard)Stmt$/;

/** Returns null after recording errors in the session. */
export async function loadSchema(
  session: PlanningSession,
  request: PlanRequest,
): Promise<LoadedSchema | null> {
  const script = readSchema(request.schema);
  const database = chooseDatabase(script.sections, request.statements);
  for (const { offset, message, hint } of script.errors) {
    session.error({ kind: 'schema' }, offset, { message, detail: null, hint });
  }
  if (isTooLarge(session, database)) return null;
  for (const { offset, subject, message, gap } of script.skipped) {
    session.warn(SCHEMA, offset, subject, message, gap);
  }
  if (database.others.length > 0) {
    const why = `is the only one loaded; the schema also has ${database.others.join(', ')}`;
    session.warn(
      SCHEMA,
      database.sections.at(-1)!.offset,
      { kind: 'database', name: String(database.name) },
      why,
      'none',
    );
  }

  const steps = database.sections.flatMap((section) => section.steps);
  const migrations = readMigrations(session, request);
  const commands = [...steps, ...migrations].filter((step) => step.kind === 'run');
  const isEnclosed = session.server.discard === undefined || canRollBack(commands);
  session.hasCommitted = !isEnclosed;
  const runner = new SchemaRunner(session, isEnclosed, script.unparsed);
  if (isEnclosed) await session.must('BEGIN');
  await runner.run(database.sections);
  session.position = { at: SCHEMA, offset: -1 };
  if (session.errors.length > 0) return null;
  if (!isEnclosed) await session.must('BEGIN');

  const lastPath = await resetSession(session);
  const clients = clientPath(script.paths, database);
  const counted = await takeRows(session, runner.counted);
  await setPath(session, [...lastPath, ...clients]);
  if (!(await createPartitions(session, request))) return null;
  // The script's own last path comes after the clients', so it cannot hide their tables.
  const path = [...clients, ...lastPath];
  await setPath(session, path);
  const guessed = await guessSchemas(session, request.statements);
  if (guessed.length > 0) await setPath(session, [...path, ...guessed]);
  if (migrations.length > 0) {
    await runner.migrate(migrations);
    session.position = { at: SCHEMA, offset: -1 };
    if (session.errors.length > 0) return null;
    await resetSession(session);
    for (const [table, rows] of await takeRows(session, runner.counted)) {
      counted.set(table, (counted.get(table) ?? 0) + rows);
    }
    await setPath(session, [...path, ...guessed]);
  }

  const stored = (await session.must(CATALOG_QUERY))[0]!['catalog'] as object;
  const views = await session.must(VIEWS_QUERY);
  const domains = await session.must(DOMAINS_QUERY);
  const catalog = catalogSchema.parse({
    ...stored,
    ...(views.length > 0 && { views }),
    ...(domains.length > 0 && { domains }),
  });
  for (const error of versionErrors(commands, catalog, request.version)) {
    session.error({ kind: 'schema' }, error.offset, error);
  }
  if (session.errors.length > 0) return null;
  const missing = runner.missing.warning();
  if (missing !== null)
    session.warn(SCHEMA, missing.offset, missing.subject, missing.message, missing.gap);
  const statistics = database.sections.flatMap((section) => section.statistics);
  return {
    catalog,
    dumped: dumpedFacts(catalog, statistics, counted, request.facts),
    hintFor: (message) => runner.missing.hintFor(message),
  };
}

function isTooLarge(session: PlanningSession, { sections }: Database): boolean {
  const tables = sections.flatMap(tablesOf).length;
  if (tables <= MOST_TABLES) return false;
  session.error(SCHEMA, -1, {
    message: `the schema creates ${tables} tables; the limit is ${MOST_TABLES}`,
    detail: null,
    hint: 'Dump only what the workload uses, with pg_dump --schema or --table.',
  });
  return true;
}

function canRollBack(commands: readonly SchemaCommand[]): boolean {
  const isPlain = ({ node }: SchemaCommand) =>
    !NEEDS_OWN_DATABASE.test(kindOf(node)) || calledFunction(node) === 'set_config';
  return commands.length <= MOST_ENCLOSED_COMMANDS && commands.every(isPlain);
}

/** Ends the script's session: settings, role and temporary tables. Returns its last search_path. */
async function resetSession(session: PlanningSession): Promise<string[]> {
  const schemas = await session.must('SELECT pg_catalog.unnest(current_schemas(false)) AS name');
  await session.must('SET SESSION AUTHORIZATION DEFAULT; RESET ALL; DISCARD TEMP; DEALLOCATE ALL');
  return schemas.map(({ name }) => name as string).filter((name) => !name.startsWith('pg_'));
}

async function setPath(session: PlanningSession, schemas: readonly string[]): Promise<void> {
  await session.must(`SET LOCAL search_path = ${[...new Set(schemas)].map(quoted).join(', ')}`);
}

/**
 * Returns row counts by table name, those `counted` plus those in the tables, and empties the
 * tables: the files that stand in for full ones must have no pages in the buffer pool.
 */
async function takeRows(
  session: PlanningSession,
  counted: ReadonlyMap<number, number>,
): Promise<Map<string, number>> {
  const relations = (await session.must(`
    SELECT c.oid, n.nspname AS schema, c.relname AS name, c.relkind = 'm' AS "isView",
      pg_relation_size(c.oid) > 0 AS "hasPages"
    FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
    WHERE c.relkind IN ('r', 'p', 'm')
      AND n.nspname NOT IN ('pg_catalog', 'information_schema')`)) as readonly {
    oid: number;
    schema: string;
    name: string;
    isView: boolean;
    hasPages: boolean;
  }[];
  const rows = new Map<string, number>();
  const filled: string[] = [];
  for (const relation of relations) {
    const { oid, schema, name, isView, hasPages } = relation;
    if (counted.has(oid)) rows.set(tableName(relation), counted.get(oid)!);
    if (!hasPages) continue;
    const sql = qualified(schema, name);
    const [row] = await session.must(`SELECT count(*)::float8 AS n FROM ONLY ${sql}`);
    rows.set(tableName(relation), (counted.get(oid) ?? 0) + (row!['n'] as number));
    if (isView) await session.must(`REFRESH MATERIALIZED VIEW ${sql} WITH NO DATA`);
    else filled.push(sql);
  }
  if (filled.length > 0) {
    await session.must(`SET LOCAL session_replication_role = replica;
      TRUNCATE ${filled.join(', ')} CASCADE; RESET session_replication_role`);
  }
  return rows;
}

async function createPartitions(session: PlanningSession, request: PlanRequest): Promise<boolean> {
  for (const { table, sql } of request.partitions) {
    const answer = await session.server.query(sql);
    if (answer.ok) continue;
    session.error({ kind: 'partitions', table }, -1, answer.error);
    return false;
  }
  return true;
}
