import { findNodes, nodeAs } from '../../parse/tree.ts';
import { pgbenchSchema } from '../ddl/pgbench-schema.ts';
import { isDdl, readDdl, treeOf } from '../ddl/read.ts';
import { ScriptSchema } from '../ddl/schema.ts';
import { ddlText, type TreeSource } from '../ddl/trees.ts';
import type { Tokens } from '../lexer.ts';
import { TABLES, tableOf } from '../pgbench/tables.ts';
import { Refusal } from '../problem.ts';
import type { Template } from '../template.ts';
import { readVacuum, vacuumOf } from './vacuum.ts';

/** pgbench's tables, for the DDL statements of one script. */
export function pgbenchScriptSchema(scale = 1): ScriptSchema {
  return new ScriptSchema(pgbenchSchema(scale));
}

/** LOCK TABLE, DDL and maintenance on pgbench's tables; null for any other statement. */
export function maintenanceStatement(
  tokens: Tokens,
  schema: ScriptSchema,
  trees?: TreeSource,
): Template | null {
  if (!isDdl(tokens)) return null;
  let tree = treeOf(tokens.all, trees);
  if (findNodes(tree, 'PartitionCmd').length > 0) {
    throw new Refusal(tokens.next, 'changes partitions; define the tables in workload.schema');
  }
  const created = nodeAs(tree, 'CreateStmt');
  if (created?.partbound !== undefined) {
    // Only a planned script has partitions. Without plans, this is a new, empty table.
    tree = trees?.(ddlText(tokens.all)) ?? { CreateStmt: { ...created, inhRelations: [] } };
  }
  const vacuum = readVacuum(tokens, tree);
  if (vacuum === null) return readDdl(tokens, schema, tree);
  const named = vacuum.tables.length > 0 ? vacuum.tables.map(tableOf) : TABLES;
  return vacuumOf(
    vacuum,
    named[0]!.relation,
    named.map(({ relation }) => relation.index),
  );
}
