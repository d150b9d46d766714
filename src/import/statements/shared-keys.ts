/**
 * Makes the statements of one transaction meet the same rows. Each `$n` is drawn on its own, but a
 * transaction that reads a row, updates it and inserts a reference to it uses one key for all
 * three, and so dirties one page. Only integer keys of one column are handled.
 */

import {
  findNodes,
  type Node,
  namesOf,
  nodeAs,
  objectsIn,
  parseSql,
  type RangeVar,
} from '../../sql/parse/parser.ts';
import { scenarioName } from '../draft.ts';
import type { SchemaOutline, TableOutline } from '../table-outline.ts';
import { type ImportedWorkload, tableKey } from '../workload.ts';
import { replaceParameters } from './text.ts';

const INTEGER = /^(?:int[248]?|\w*serial\d?)$/;

/** A parameter that holds the primary key of `table`. */
interface KeyUse {
  readonly parameter: number;
  readonly table: TableOutline;
  /** Two uses in the same role, such as the two updates of a transfer, are of different rows. */
  readonly role: string;
}

export interface BoundScript {
  /** The `\set` commands that draw the shared keys. */
  readonly variables: readonly string[];
  readonly statements: readonly string[];
}

export function shareKeys(
  statements: readonly string[],
  schema: SchemaOutline,
  workload: ImportedWorkload,
): BoundScript {
  const seen = new Map<string, number>();
  const uses = statements.flatMap((sql, index) =>
    keyUses(sql, schema).flatMap(({ parameter, table, role }) => {
      const key = tableKey(table.schema, table.name);
      const rows = workload.tables.get(key)?.rows;
      const turn = (seen.get(`${key} ${role}`) ?? 0) + 1;
      seen.set(`${key} ${role}`, turn);
      const name = scenarioName(`${key}_key`).replace(/\W/g, '_').replace(/^\d/, '_$&');
      return rows ? [{ index, parameter, rows, variable: turn > 1 ? `${name}${turn}` : name }] : [];
    }),
  );
  const shared = uses.filter((use) =>
    uses.some(({ variable, index }) => variable === use.variable && index !== use.index),
  );
  const variables = shared.map(({ variable, rows }) => `\\set ${variable} random(1, ${rows})`);
  return {
    variables: [...new Set(variables)],
    statements: statements.map((sql, at) => {
      const own = shared.filter(({ index }) => index === at);
      return replaceParameters(
        sql,
        new Map(own.map((use) => [`$${use.parameter}`, `:${use.variable}`])),
      );
    }),
  };
}

/** The keys of a statement on a single table: in `column = $n`, or in the VALUES of an INSERT. */
function keyUses(sql: string, schema: SchemaOutline): KeyUse[] {
  const parsed = parseSql(sql);
  const node = parsed.ok ? parsed.value[0]?.node : undefined;
  const relations = objectsIn(node).filter((each) => 'relname' in each) as RangeVar[];
  const [relation] = relations;
  const table = relation && schema.tables.get(tableKey(relation.schemaname, relation.relname!));
  if (table === undefined || relations.length > 1) return [];
  const insert = nodeAs(node, 'InsertStmt');
  const pairs = insert === undefined ? comparisons(node!) : insertedValues(node!);
  return pairs.flatMap(([column, value]) => {
    const parameter = nodeAs(value, 'ParamRef')?.number;
    const isOwnKey = table.primaryKey.join() === column && insert === undefined;
    const target = isOwnKey ? table : table.references.get(column);
    const type = target?.columns.get(target.primaryKey.join()) ?? '';
    if (parameter === undefined || !INTEGER.test(type)) return [];
    return [
      { parameter, table: target!, role: `${Object.keys(node!)[0]} ${table.name} ${isOwnKey}` },
    ];
  });
}

type ColumnValue = readonly [column: string, value: Node | undefined];

function comparisons(node: Node): ColumnValue[] {
  return findNodes(node, 'A_Expr').flatMap(({ kind, name, lexpr, rexpr }) => {
    const column = namesOf(nodeAs(lexpr, 'ColumnRef')?.fields).at(-1);
    const isEquality = kind === 'AEXPR_OP' && namesOf(name).join() === '=';
    return isEquality && column !== undefined ? [[column, rexpr] as const] : [];
  });
}

function insertedValues(node: Node): ColumnValue[] {
  const { cols, selectStmt } = nodeAs(node, 'InsertStmt')!;
  const rows = nodeAs(selectStmt, 'SelectStmt')?.valuesLists ?? [];
  const values = rows.length === 1 ? (nodeAs(rows[0], 'List')?.items ?? []) : [];
  return findNodes(cols, 'ResTarget').map(({ name }, at) => [name!, values[at]]);
}
