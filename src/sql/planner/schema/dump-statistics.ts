/** The row counts and column statistics that a dump reveals, as facts for the planner. */

import { type Catalog, type CatalogTable, tableName } from '../../compile/tables/catalog.ts';
import type { ColumnFacts, Facts, TableFacts } from '../../compile/tables/facts.ts';
import { tableFinder } from '../../compile/tables/names.ts';
import { type Node, namesOf, nodeAs } from '../../parse/parser.ts';

/** The arguments of pg_restore_relation_stats or pg_restore_attribute_stats, by name. */
export type DumpedStatistics = ReadonlyMap<string, string>;

/** Returns the arguments if the statement restores statistics, as pg_dump 18 writes it. */
export function statisticsIn(node: Node): DumpedStatistics | null {
  const select = nodeAs(node, 'SelectStmt');
  const source = nodeAs(select?.fromClause?.[0], 'RangeFunction')?.functions?.[0];
  const value =
    nodeAs(source, 'List')?.items?.[0] ?? nodeAs(select?.targetList?.[0], 'ResTarget')?.val;
  const call = nodeAs(value, 'FuncCall');
  if (!/^pg_restore_\w+_stats$/.test(namesOf(call?.funcname).at(-1) ?? '')) return null;
  const values = (call!.args ?? []).map(constantOf);
  const pairs = new Map<string, string>();
  for (let at = 0; at + 1 < values.length; at += 2) {
    if (values[at + 1] !== undefined) pairs.set(values[at] ?? '', values[at + 1]!);
  }
  return pairs;
}

function constantOf(node: Node): string | undefined {
  const constant = nodeAs(nodeAs(node, 'TypeCast')?.arg ?? node, 'A_Const');
  if (constant?.ival !== undefined) return String(constant.ival.ival ?? 0);
  if (constant?.boolval !== undefined) return constant.boolval.boolval ? 't' : 'f';
  return constant?.sval?.sval ?? constant?.fval?.fval;
}

/**
 * Combines dumped statistics with the rows that were counted, by table name. Tables that the
 * scenario describes (`given`) keep no histograms, which may not fit their new size, and a row
 * count given for a partitioned table replaces those of its partitions.
 */
export function dumpedFacts(
  catalog: Catalog,
  statistics: readonly DumpedStatistics[],
  counted: ReadonlyMap<string, number>,
  given: Facts,
): Facts {
  const findTables = tableFinder(catalog);
  const described = new Map(
    Object.entries(given).flatMap(([name, { rows }]) =>
      findTables(name).map((table) => [table, rows] as const),
    ),
  );
  const tables = new Map(catalog.tables.map((table) => [tableName(table), table]));
  const parentOf = ({ parent }: CatalogTable) =>
    parent ? tables.get(tableName(parent)) : undefined;
  const isReplaced = (table: CatalogTable): boolean => {
    const parent = parentOf(table);
    return parent !== undefined && ((described.get(parent) ?? 0) > 0 || isReplaced(parent));
  };

  const rows = new Map<string, number>();
  const columns = new Map<string, [string, ColumnFacts][]>();
  for (const each of statistics) {
    const name = tableName({ schema: each.get('schemaname')!, name: each.get('relname')! });
    const table = tables.get(name);
    const tuples = numberOf(each, 'reltuples');
    const column = each.get('attname');
    if (table === undefined) continue;
    if (tuples !== null && tuples >= 0) rows.set(name, Math.round(tuples));
    const isInherited = each.get('inherited')?.startsWith('t') === true;
    if (column === undefined || isInherited !== (table.kind === 'p')) continue;
    const facts = { ...columnFacts(each), ...(described.has(table) ? { histogram: [] } : {}) };
    columns.set(name, [...(columns.get(name) ?? []), [column, facts]]);
  }
  for (const [name, count] of counted) if (count > 0 || !rows.has(name)) rows.set(name, count);

  const known = [...tables].flatMap(([name, table]): [string, TableFacts][] => {
    if (!rows.has(name) || isReplaced(table)) return [];
    return [
      [name, { rows: rows.get(name)!, columns: Object.fromEntries(columns.get(name) ?? []) }],
    ];
  });
  return Object.fromEntries(known);
}

function columnFacts(dumped: DumpedStatistics): ColumnFacts {
  const shares = elementsOf(dumped.get('most_common_freqs')).map(Number);
  const values = elementsOf(dumped.get('most_common_vals'));
  const isComplete = values.length === shares.length;
  return {
    distinct: numberOf(dumped, 'n_distinct'),
    width: numberOf(dumped, 'avg_width') || null,
    nullFraction: numberOf(dumped, 'null_frac'),
    correlation: numberOf(dumped, 'correlation'),
    common: isComplete ? values.map((value, at) => ({ value, share: shares[at]! })) : [],
    histogram: elementsOf(dumped.get('histogram_bounds')),
  };
}

function numberOf(dumped: DumpedStatistics, name: string): number | null {
  const value = Number(dumped.get(name));
  return Number.isFinite(value) ? value : null;
}

/** The elements of a one-dimensional array as Postgres prints it. */
function elementsOf(array: string | undefined): string[] {
  const elements = (array ?? '').slice(1, -1).matchAll(/"((?:[^"\\]|\\.)*)"|[^,]+/gs);
  return [...elements].map(([bare, quoted]) => quoted?.replace(/\\(.)/gs, '$1') ?? bare);
}
