/** Statements that take locks and write catalog rows, but touch no rows of a table. */
import {
  ACCESS_EXCLUSIVE,
  ACCESS_SHARE,
  type LockMode,
  SHARE_ROW_EXCLUSIVE,
  SHARE_UPDATE_EXCLUSIVE,
} from '../../../postgres/locking/lock-modes.ts';
import {
  type CommentStmt,
  type CreateStmt,
  type CreateTableAsStmt,
  type DropStmt,
  findNodes,
  kindOf,
  type Node,
  nodeAs,
  type RangeVar,
  type RenameStmt,
  type ViewStmt,
} from '../../parse/tree.ts';
import { Refusal, type SqlGap } from '../problem.ts';
import { ONLY_LOCKS } from './alter-table.ts';
import type { DdlCommand } from './command.ts';
import { checkRelation, dropAction, dropKeys } from './dependents.ts';
import { alterDomain, createDomain, renameDomain } from './domains.ts';
import { type SchemaTable, viewObject } from './schema.ts';
import { pathIn, pathOf } from './trees.ts';

/** Objects that belong to a table. */
const OF_TABLES = ['trigger', 'policy', 'rule'];

/** Objects whose own locks are not simulated. */
const OTHERS = [
  ...['view', 'function', 'procedure', 'aggregate', 'type', 'domain', 'sequence', 'schema'],
  ...['extension', 'collation', 'role', 'user', 'statistics'],
];

const ROUTINES = ['function', 'procedure', 'trigger'];

const OBJECTS = ['table', 'index', 'materialized view', ...OF_TABLES, ...OTHERS].map((word) =>
  word.toUpperCase(),
);

/** CREATE, ALTER or DROP of an object other than a table or an index. `type` is its ObjectType. */
export function otherObject(command: DdlCommand, tree: Node, type: string | undefined): void {
  const { tokens } = command;
  const replaces = tokens.following.value === 'or';
  const modifiers = ['or', 'replace', 'temp', 'temporary', 'unlogged', 'recursive', 'constraint'];
  const kind = tokens.all.slice(1).find(({ value }) => !modifiers.includes(value))!;
  const owner = ownerOf(command, tree, type);
  if (owner !== null) {
    const [table, mode] = owner;
    if (isClonedToPartitions(tree, type)) command.lock(table, mode);
    else command.lockOnly(table, mode);
    if (table.leaves.length > 0)
      tokens.warn(kind, ONLY_LOCKS, gapOfTableObject(tree, kind.value, replaces));
  } else if (OTHERS.includes(kind.value) || kindOf(tree) === 'AlterDefaultPrivilegesStmt') {
    if ('ViewStmt' in tree) createView(command, tree.ViewStmt);
    if ('CreateDomainStmt' in tree) createDomain(command, tree.CreateDomainStmt);
    if ('AlterDomainStmt' in tree) alterDomain(command, tree.AlterDomainStmt);
    if (type === 'OBJECT_DOMAIN' || type === 'OBJECT_TYPE') renameDomain(command, tree);
    if ('DropStmt' in tree && type === 'OBJECT_VIEW') dropViews(command, tree.DropStmt);
    if ('RenameStmt' in tree && tree.RenameStmt.renameType === 'OBJECT_VIEW')
      renameView(command, tree.RenameStmt);
    if (kind.value === 'sequence') lockNamedAfter(command, 'owned');
    if (ROUTINES.includes(kind.value) && hasWord(command, 'sql'))
      lockNamedAfter(command, kind.value);
    if (takesOtherLocks(command, kind.value, replaces)) {
      tokens.warn(kind, 'takes locks that are not simulated, so no query waits for it', 'waits');
    } else if (command.start.value !== 'create' || replaces) {
      tokens.warn(
        kind,
        'only writes catalog rows; queries that use it neither wait nor change',
        gapOfOtherObject(tree, command.start.value, kind.value),
      );
    }
  } else throw new Refusal(kind, `is not supported; supported: ${OBJECTS.join(', ')}`, OBJECTS);
  if (ROUTINES.includes(kind.value) && (replaces || 'DropStmt' in tree)) command.redefineRoutine();
  command.catalog('default');
}

function hasWord({ tokens }: DdlCommand, word: string): boolean {
  return tokens.all.slice(1).some(({ kind, value }) => kind === 'name' && value === word);
}

/** Whether a change of one of the `OTHERS` locks a view, a sequence or tables that it implies. */
function takesOtherLocks(command: DdlCommand, kind: string, replaces: boolean): boolean {
  const verb = command.start.value;
  if (kind === 'view' || kind === 'sequence') return verb !== 'create' || replaces;
  if (verb === 'drop') return hasWord(command, 'cascade');
  return kind === 'schema' && hasWord(command, 'create');
}

/**
 * Takes ACCESS SHARE on the tables that the text after `word` names, also within strings and
 * before a column's name. `since` is the first version of Postgres that does so.
 */
function lockNamedAfter(command: DdlCommand, word: string, since = 0): void {
  const { tokens, schema, steps } = command;
  if (!hasWord(command, word)) return;
  const from = tokens.all.indexOf(command.at(word)) + 1;
  const isComment = command.start.value === 'comment';
  const rest = tokens.all.slice(from).filter(({ kind }) => kind !== 'text' || !isComment);
  const text = rest
    .map(({ kind, value }) => (kind === 'text' ? value.toLowerCase() : value))
    .join(' ')
    .replaceAll(' . ', '.');
  const paths = (text.match(/[\w.]+/g) ?? []).map((path) => path.replace(/^public\./, ''));
  for (const name of new Set(paths.flatMap((path) => [path, path.replace(/\.\w+$/, '')]))) {
    const target = schema.table(name)?.locks[0];
    if (target !== undefined) steps.push({ kind: 'lock', mode: ACCESS_SHARE, since, ...target });
  }
}

/** GRANT and REVOKE. */
export function grant(command: DdlCommand): void {
  lockNamedAfter(command, 'on', 18);
  command.catalog('attribute');
}

/** Returns the gap that is left by ignoring a change of a trigger, policy or rule. */
function gapOfTableObject(tree: Node, kind: string, replaces: boolean): SqlGap {
  if (kind === 'policy' || replaces) return 'plan';
  if ('RenameStmt' in tree) return 'none';
  return 'DropStmt' in tree ? 'overstated' : 'work';
}

/** Returns the gap that is left by ignoring a change of one of the `OTHERS`. */
function gapOfOtherObject(tree: Node, verb: string, kind: string): SqlGap {
  if (kind === 'statistics' && verb === 'drop') return 'plan';
  if (['role', 'user', 'statistics'].includes(kind)) return 'none';
  if ('DropStmt' in tree || 'RenameStmt' in tree || 'AlterObjectSchemaStmt' in tree)
    return 'errors';
  if ('CreateFunctionStmt' in tree) return 'plan';
  // parsenodes.h: SET NOT NULL, ADD CONSTRAINT and VALIDATE scan the tables that use the domain.
  const scans = 'AlterDomainStmt' in tree && /^[OCV]$/.test(tree.AlterDomainStmt.subtype ?? '');
  return scans ? 'work' : 'none';
}

/** Whether the object is a row trigger. A trigger that is renamed or dropped is taken to be one. */
function isClonedToPartitions(tree: Node, type: string | undefined): boolean {
  return 'CreateTrigStmt' in tree ? tree.CreateTrigStmt.row === true : type === 'OBJECT_TRIGGER';
}

/** A view of the schema that is created again answers its queries as before. */
function createView(command: DdlCommand, { view, query }: ViewStmt): void {
  lockRead(command, query);
  if (view === undefined) return;
  const nameOf = (relation: RangeVar) => command.name(pathOf(relation)).value;
  command.schema.newViews.set(nameOf(view), findNodes(query, 'RangeVar').map(nameOf));
  if (!command.schema.base.views?.some(({ name }) => name === nameOf(view))) return;
  command.steps.push({ kind: 'object', object: viewObject(nameOf(view)), exists: true });
}

/** The old name is gone, and queries on the new name are answered as the schema defines it. */
function renameView(command: DdlCommand, statement: RenameStmt): void {
  const { schema, steps, tokens } = command;
  const path = pathOf(statement.relation!);
  const from = command.name(path);
  const to = command.name([...path.slice(0, -1), statement.newname!]).value;
  const original = schema.base.views?.find(({ name }) => name === from.value);
  const reads = schema.newViews.get(from.value) ?? original?.uses.map(({ relation }) => relation);
  schema.newViews.delete(from.value);
  schema.newViews.set(to, reads ?? []);
  const required = original !== undefined && !statement.missing_ok;
  steps.push({ kind: 'object', object: viewObject(from.value), exists: false, required });
  steps.push({ kind: 'object', object: viewObject(to), exists: true });
  tokens.warn(
    from,
    'no longer rejects changes of the tables that it reads once it is renamed',
    'errors',
  );
}

function dropViews(command: DdlCommand, statement: DropStmt): void {
  const { schema, steps, tokens } = command;
  const names = (statement.objects ?? []).map((object) => command.name(pathIn(object)));
  const together = names.map(({ value }) => value);
  for (const name of names) {
    const isInSchema = schema.base.views?.some((view) => view.name === name.value) ?? false;
    const isKnown = schema.newViews.delete(name.value) || isInSchema;
    if (!isKnown) {
      tokens.warn(name, 'is not a known view; queries that use it neither wait nor fail', 'none');
    }
    const required = isInSchema && !statement.missing_ok;
    steps.push({ kind: 'object', object: viewObject(name.value), exists: false, required });
    checkRelation(command, name.value, dropAction(statement), together);
  }
}

/** The table of a trigger, a policy, a rule or new statistics, and the lock that it gets. */
function ownerOf(
  command: DdlCommand,
  tree: Node,
  type: string | undefined,
): [SchemaTable, LockMode] | null {
  if ('CreateTrigStmt' in tree) {
    return [command.table(tree.CreateTrigStmt.relation), SHARE_ROW_EXCLUSIVE];
  }
  const [described] = command.tables(nodeAs(tree, 'CreateStatsStmt')?.relations);
  if (described !== undefined) return [described, SHARE_UPDATE_EXCLUSIVE];
  const policy = nodeAs(tree, 'CreatePolicyStmt') ?? nodeAs(tree, 'AlterPolicyStmt');
  const relation = policy?.table ?? nodeAs(tree, 'RuleStmt')?.relation;
  if (relation !== undefined) return [command.table(relation), ACCESS_EXCLUSIVE];
  if (!OF_TABLES.some((word) => type === `OBJECT_${word.toUpperCase()}`)) return null;
  if ('RenameStmt' in tree) return [command.table(tree.RenameStmt.relation), ACCESS_EXCLUSIVE];
  const { objects = [], missing_ok: ifExists } = nodeAs(tree, 'DropStmt')!;
  const name = command.name(pathIn(objects[0]).slice(0, -1));
  return [command.tableNamed(name, ifExists), ACCESS_EXCLUSIVE];
}

/** Locks those of `relations` that are tables of the schema, and not views or WITH queries. */
function lockKnown(command: DdlCommand, relations: readonly RangeVar[], mode: LockMode): void {
  for (const relation of relations) {
    const table = command.schema.table(command.name(pathOf(relation)).value);
    if (table !== undefined) command.lockOnly(table, mode);
  }
}

function lockRead(command: DdlCommand, query: Node | undefined): void {
  lockKnown(command, findNodes(query, 'RangeVar'), ACCESS_SHARE);
}

/** Registers a table for the script's later DDL. False if IF NOT EXISTS skips the statement. */
function register(command: DdlCommand, relation: RangeVar, ifNotExists = false): boolean {
  const { tokens, schema } = command;
  const name = command.name(pathOf(relation));
  const isInSchema = (schema.table(name.value)?.locks.length ?? 0) > 0;
  if (isInSchema && ifNotExists) return false;
  if (isInSchema)
    tokens.warn(name, 'is already in the schema; queries keep using that table', 'errors');
  else schema.create(name.value);
  return true;
}

export function createTable(command: DdlCommand, statement: CreateStmt): void {
  const { tableElts: elements } = statement;
  if (!register(command, statement.relation!, statement.if_not_exists)) return;
  const copied = findNodes(elements, 'TableLikeClause').map(({ relation }) => relation!);
  lockKnown(command, copied, ACCESS_SHARE);
  lockKnown(command, findNodes(statement.inhRelations, 'RangeVar'), SHARE_UPDATE_EXCLUSIVE);
  for (const { pktable } of findNodes(elements, 'Constraint')) {
    if (pktable !== undefined) command.lock(command.table(pktable), SHARE_ROW_EXCLUSIVE);
  }
  command.catalog('constraint');
}

/** CREATE TABLE AS and CREATE MATERIALIZED VIEW. */
export function createTableAs(command: DdlCommand, statement: CreateTableAsStmt): void {
  if (!register(command, statement.into!.rel!, statement.if_not_exists)) return;
  lockRead(command, statement.query);
  command.tokens.warn(command.at('select'), 'is not run; the new table is empty', 'work');
  command.catalog('constraint');
}

/** DROP TABLE and DROP MATERIALIZED VIEW. */
export function dropTables(command: DdlCommand, statement: DropStmt): void {
  const { schema } = command;
  const { objects = [], missing_ok: ifExists = false } = statement;
  const names = objects.map((object) => command.name(pathIn(object)));
  const place = names[0]!;
  const tables = names.map((name) => command.tableNamed(name, ifExists));
  const cascades = statement.behavior === 'DROP_CASCADE';
  const together = tables.map(({ name }) => name);
  for (const table of tables) {
    const { name, locks, isPartitioned } = table;
    if (isPartitioned)
      throw new Refusal(place, 'is itself partitioned; name one of its partitions');
    if (locks.length === 0) {
      command.catalog('constraint');
      continue;
    }
    const drop = schema.base.dropCommand(name, ifExists, cascades || tables.length > 1);
    if (drop === null) throw new Refusal(place, 'can be dropped only in a planned script');
    const step = { kind: 'drop table', table: locks[0]!.table, command: drop } as const;
    command.steps.push(step, ...dropKeys(table, table.constraints));
    if (schema.base.views?.some((view) => view.name === name)) {
      command.steps.push({ kind: 'object', object: viewObject(name), exists: false });
    }
    // The drop has taken its locks, and takes effect only at the commit.
    checkRelation(command, name, dropAction(statement), together);
  }
}

/** A comment on a table, or on something that belongs to one, locks the table. */
export function comment(command: DdlCommand, { objtype, object }: CommentStmt): void {
  const isOfColumn = objtype === 'OBJECT_COLUMN';
  if (isOfColumn || objtype === 'OBJECT_TABLE' || objtype === 'OBJECT_MATVIEW') {
    const path = pathIn(object);
    const name = command.name(isOfColumn && path.length > 1 ? path.slice(0, -1) : path);
    command.lockOnly(command.tableNamed(name), SHARE_UPDATE_EXCLUSIVE);
  } else if ([...OF_TABLES, 'constraint'].includes(command.tokens.all[2]!.value)) {
    lockNamedAfter(command, 'on');
  }
  command.catalog('attribute');
}
