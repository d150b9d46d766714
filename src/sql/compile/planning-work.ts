/**
 * Estimates from a statement's plan how much longer it takes to parse and plan than a lookup of one
 * row by its key, whose cost is in `postgres/costs.ts`. Partitions and range conditions are charged
 * separately (`partitions/opened-relations.ts`).
 *
 * Measured on PostgreSQL 17.10 with 23 queries of one to six tables, each pipelined 40 times, least
 * of 14 rounds: planning by pg_stat_statements, and the backend's CPU time in the simple protocol
 * minus that of the prepared statement. Times were scaled so that the lookup takes the reference
 * host's 10 us, and fitted to every other query. On the remaining 11 the median error of the sum
 * was 19%, and the range -40% to +20%.
 *
 * Left out: joins that the planner removes, the length of expressions and IN lists, and the shape
 * of the join graph (a star has more join orders than a chain).
 */
import type { PlanningWork } from '../../postgres/executor/plan-cache.ts';
import { childrenOf, nodesOf, type PlanNode } from './plan.ts';
import type { PlannedTable, PlannedWorld } from './tables/planned-tables.ts';

/** Nanoseconds for each table after the first, and each sort, aggregate or limit. */
const ANALYSIS = { table: 2_740, step: 3_000 };

/** The same for planning, and for each index after a table's first and each join. */
const PLANNING = { table: 6_650, step: 2_920, index: 1_040, join: 12_220, joinBelow: 8_800 };

/** From 12 tables on (geqo_threshold), the search for a join order is not exhaustive. */
const MOST_JOINS_BELOW = 10;

const STEPS = ['Sort', 'Incremental Sort', 'Aggregate', 'WindowAgg', 'Limit'];

export function planningWorkOf(world: PlannedWorld, plan: PlanNode): PlanningWork {
  const nodes = nodesOf(plan);
  const tables = scannedTables(world, nodes);
  if (tables.length === 1 && isLookup(nodes, tables[0]!)) return { analysis: 0, planner: 0 };
  const furtherTables = Math.max(0, tables.length - 1);
  const steps = nodes.filter((node) => STEPS.includes(node['Node Type'])).length;
  let planner = furtherTables * PLANNING.table + steps * PLANNING.step;
  for (const { relation, catalog } of tables) {
    if (!relation.isPartition) planner += Math.max(0, catalog.indexes.length - 1) * PLANNING.index;
  }
  for (const join of nodes.filter(isJoin)) {
    planner += PLANNING.join + Math.min(MOST_JOINS_BELOW, joinsBelow(join)) * PLANNING.joinBelow;
  }
  return { analysis: furtherTables * ANALYSIS.table + steps * ANALYSIS.step, planner };
}

/** The whole `PlanningWork` of a plain join of a few tables that have one index each. */
export function joinPlanningTime(tables: number): number {
  const joins = tables - 1;
  const each = ANALYSIS.table + PLANNING.table + PLANNING.join;
  return joins * each + ((joins * (joins - 1)) / 2) * PLANNING.joinBelow;
}

/** Returns one entry for each table that the statement names, subqueries included. */
function scannedTables(world: PlannedWorld, nodes: readonly PlanNode[]): PlannedTable[] {
  const byAlias = new Map<string, PlannedTable>();
  for (const node of nodes) {
    const table = node['Node Type'] === 'ModifyTable' ? undefined : world.tableOf(node);
    if (table === undefined) continue;
    const alias = node.Alias ?? '';
    byAlias.set(table.relation.isPartition ? alias.replace(/_\d+$/, '') : alias, table);
  }
  return [...byAlias.values()];
}

/** Whether the plan only finds one row through a unique index, and perhaps locks or changes it. */
function isLookup(nodes: readonly PlanNode[], { indexes }: PlannedTable): boolean {
  const [scan, ...more] = nodes.filter(
    (node) => !['ModifyTable', 'LockRows', 'Limit'].includes(node['Node Type']),
  );
  if (more.length > 0 || scan?.['Plan Rows'] !== 1) return false;
  return indexes.some(({ unique, definition }) => unique && definition.name === scan['Index Name']);
}

function isJoin(node: PlanNode): boolean {
  return node['Join Type'] !== undefined;
}

/** Counts the joins among a node's inputs. A subplan's join order is searched separately. */
function joinsBelow(node: PlanNode): number {
  return childrenOf(node).reduce((sum, each) => sum + Number(isJoin(each)) + joinsBelow(each), 0);
}
