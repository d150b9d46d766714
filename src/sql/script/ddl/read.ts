/**
 * Compiles LOCK TABLE, DDL and maintenance statements into steps, from Postgres's parse trees.
 * `simple/` makes the trees of the commonest forms, and of all forms if there are no plans.
 */
import type { LockMode } from '../../../postgres/locking/lock-modes.ts';
import type { Node } from '../../parse/tree.ts';
import { type Token, Tokens } from '../lexer.ts';
import { Refusal } from '../problem.ts';
import type { Template } from '../template.ts';
import { alterTable, moveToSchema, rename } from './alter-table.ts';
import { DdlCommand } from './command.ts';
import { alterIndex, createIndex, dropIndexes, reindex } from './indexes.ts';
import { analyze, checkVacuumOptions, cluster, truncate, vacuumFull } from './maintenance.ts';
import { comment, createTable, createTableAs, dropTables, grant, otherObject } from './objects.ts';
import type { ScriptSchema } from './schema.ts';
import { type SimpleTree, simpleTree } from './simple/statements.ts';
import { ddlText, isOn, type TreeSource } from './trees.ts';

export const DDL_WORDS = [
  ...['LOCK', 'VACUUM', 'CREATE', 'ALTER', 'DROP', 'REINDEX', 'CLUSTER', 'TRUNCATE', 'ANALYZE'],
  ...['REFRESH', 'COMMENT', 'GRANT', 'REVOKE'],
];

/**
 * Compiles a statement for which `isDdl` holds. `tree` is null while statements are only being
 * collected.
 */
export function readDdl(given: Tokens, schema: ScriptSchema, tree: Node | null): Template {
  const command = new DdlCommand(new Tokens(given.all), schema);
  if (tree !== null) compileDdl(command, tree);
  given.takeRest();
  given.warnings.push(...command.tokens.warnings);
  return command.template;
}

/** Whether the tokens are at the start of DDL or a maintenance command other than REFRESH. */
export function isDdl(tokens: Tokens): boolean {
  const words = DDL_WORDS.filter((word) => word !== 'REFRESH').map((word) => word.toLowerCase());
  return tokens.next === tokens.all[0] && tokens.isWord('analyse', ...words);
}

/**
 * Returns the built-in reader's tree if it has checked every token, or else what `trees` gives.
 * Without `trees`, the syntax of the rarer forms is checked only in part.
 */
export function treeOf(all: readonly Token[], trees: TreeSource | undefined): Node | null {
  if (trees === undefined) return simpleTree(all).tree;
  const simple = trySimpleTree(all);
  return simple?.isChecked ? simple.tree : trees(ddlText(all));
}

/** The built-in reader's tree; null if it cannot read the statement. */
export function trySimpleTree(all: readonly Token[]): SimpleTree | null {
  try {
    return simpleTree(all);
  } catch (thrown) {
    if (!(thrown instanceof Refusal)) throw thrown;
    return null;
  }
}

/** Adds a statement's steps to `command`. A VACUUM that is not FULL has none. */
export function compileDdl(command: DdlCommand, tree: Node): void {
  if ('VacuumStmt' in tree) {
    const statement = tree.VacuumStmt;
    checkVacuumOptions(command.tokens, statement);
    if (!statement.is_vacuumcmd) analyze(command, statement);
    else if (isOn(statement.options, 'full')) vacuumFull(command, statement);
  } else if ('LockStmt' in tree) {
    const { relations, mode, nowait } = tree.LockStmt;
    command.verb = 'lock';
    for (const table of command.tables(relations)) command.lock(table, mode as LockMode, nowait);
  } else if ('IndexStmt' in tree) createIndex(command, tree.IndexStmt);
  else if ('ReindexStmt' in tree) reindex(command, tree.ReindexStmt);
  else if ('ClusterStmt' in tree) cluster(command, tree.ClusterStmt);
  else if ('TruncateStmt' in tree) truncate(command, tree.TruncateStmt);
  else if ('CommentStmt' in tree) comment(command, tree.CommentStmt);
  else if ('CreateStmt' in tree) createTable(command, tree.CreateStmt);
  else if ('CreateTableAsStmt' in tree) createTableAs(command, tree.CreateTableAsStmt);
  else if ('GrantStmt' in tree || 'GrantRoleStmt' in tree) grant(command);
  else changeObject(command, tree);
}

/** Statements that have one kind of tree for many kinds of object. */
function changeObject(command: DdlCommand, tree: Node): void {
  const type = objectTypeOf(tree);
  if (type === 'OBJECT_INDEX') {
    if ('DropStmt' in tree) dropIndexes(command, tree.DropStmt);
    else alterIndex(command, tree);
  } else if (type !== 'OBJECT_TABLE' && type !== 'OBJECT_MATVIEW') otherObject(command, tree, type);
  else if ('AlterTableStmt' in tree) alterTable(command, tree.AlterTableStmt);
  else if ('RenameStmt' in tree) rename(command, tree.RenameStmt);
  else if ('DropStmt' in tree) dropTables(command, tree.DropStmt);
  else if ('AlterObjectSchemaStmt' in tree) moveToSchema(command, tree.AlterObjectSchemaStmt);
}

/** The kind of object that a statement changes; for a column or a constraint, its owner's. */
function objectTypeOf(tree: Node): string | undefined {
  if ('AlterTableStmt' in tree) return tree.AlterTableStmt.objtype;
  if ('DropStmt' in tree) return tree.DropStmt.removeType;
  if ('AlterObjectSchemaStmt' in tree) return tree.AlterObjectSchemaStmt.objectType;
  if ('AlterOwnerStmt' in tree) return tree.AlterOwnerStmt.objectType;
  if (!('RenameStmt' in tree)) return undefined;
  const { renameType, relationType } = tree.RenameStmt;
  if (renameType === 'OBJECT_TABCONSTRAINT') return 'OBJECT_TABLE';
  return renameType === 'OBJECT_COLUMN' ? relationType : renameType;
}
