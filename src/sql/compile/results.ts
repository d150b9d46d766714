/** The columns that a planned statement can return, for `\gset`. */
import type { Environment } from '../script/pgbench/functions.ts';
import { type ResultColumn, type ResultSource, returnedRow } from '../script/results.ts';
import { childrenOf, nodesOf, type PlanNode } from './plan.ts';
import type { PlannedTable, PlannedWorld } from './tables/planned-tables.ts';

export function plannedSource(plan: PlanNode, world: PlannedWorld): ResultSource {
  const column = (name: string, qualifier: string | null): ResultColumn | undefined => {
    const nodes = nodesOf(plan).filter((node) => world.namedIn(node) !== undefined);
    const aliased = nodes.filter(({ Alias = '' }) => Alias.replace(/_\d+$/, '') === qualifier);
    const tables = (aliased.length > 0 ? aliased : nodes)
      .flatMap((node) => tablesOf(node, world))
      .filter((table) => table.column(name) !== undefined);
    const fallback = tables.find(({ rows }) => rows > 0) ?? tables[0];
    if (fallback === undefined) return undefined;
    const values = new Map(tables.map((table) => [table, table.valueOf(name)!]));
    const value = (environment: Environment) => {
      const reported = environment.result?.relation;
      const table = tables.find(({ relation }) => relation.index === reported) ?? fallback;
      const row = returnedRow(environment, table.relation.index, table.rows);
      const number = values.get(table)!(table.before + row);
      return number === null ? null : BigInt(number);
    };
    const distinct = Math.max(...tables.map((table) => table.before + table.distinct(name)));
    return { value, distinct };
  };
  return { column, rows: countedRows(plan) };
}

/** The table of a node, or all partitions if it names a partitioned table. */
function tablesOf(node: PlanNode, world: PlannedWorld): readonly PlannedTable[] {
  const named = world.namedIn(node);
  return world.tables.filter(({ catalog }) => {
    let table: typeof named = catalog;
    while (table !== undefined && table !== named) table = world.parentOf(table);
    return table !== undefined;
  });
}

/** The estimate of the rows that reach the plan's aggregate. */
function countedRows(plan: PlanNode): number {
  const [below] = childrenOf(plan);
  const kind = plan['Node Type'];
  if (below === undefined || (kind !== 'Aggregate' && kind !== 'Gather')) return plan['Plan Rows'];
  if (kind === 'Aggregate') return countedRows(below);
  // Estimates below a Gather are for each process (costsize.c: get_parallel_divisor).
  const workers = plan['Workers Planned'] ?? 0;
  return countedRows(below) * (workers + Math.max(0, 1 - 0.3 * workers));
}
