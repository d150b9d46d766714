/** Follows parameters through views, subqueries and WITH queries, by asking the planner. */

import { parentOf } from '../../compile/partitions/hierarchy.ts';
import { explainSchema, nodesOf } from '../../compile/plan.ts';
import { conditionsOfNode } from '../../compile/scans/conditions.ts';
import type { Catalog } from '../../compile/tables/catalog.ts';
import type { PlanningSession } from '../session.ts';
import { prepare } from './infer-types.ts';
import type { Rewritten } from './text.ts';
import type { Fallback, Met } from './uses.ts';

/** Returns the table column that each parameter is compared with in the generic plan. */
export async function columnsInPlan(
  session: PlanningSession,
  text: Rewritten,
  types: readonly string[],
  catalog: Catalog,
): Promise<Fallback> {
  const found = new Map<number, Met>();
  if ((await prepare(session, text, types)) !== null) return () => undefined;
  await session.must('SET LOCAL plan_cache_mode = force_generic_plan');
  const answer = await session.guarded(
    `EXPLAIN (GENERIC_PLAN, VERBOSE, FORMAT JSON) EXECUTE statement(${types.map(() => 'NULL')})`,
  );
  await session.must('DEALLOCATE statement');
  const plan = answer.ok ? explainSchema.safeParse(answer.rows[0]!['QUERY PLAN']).data : undefined;
  for (const node of (plan ?? []).flatMap(({ Plan }) => nodesOf(Plan))) {
    const scanned = catalog.tables.find(
      ({ schema, name }) => schema === node.Schema && name === node['Relation Name'],
    );
    if (scanned === undefined) continue;
    const source = { alias: node.Alias ?? '', table: parentOf(catalog, scanned) ?? scanned };
    const recheck = { ...node, 'Index Cond': String(node['Recheck Cond'] ?? ''), Filter: '' };
    for (const condition of [node, recheck].flatMap(conditionsOfNode)) {
      const column = source.table.columns.find(({ name }) => name === condition.column);
      for (const [, number] of column === undefined ? [] : condition.text.matchAll(/\$(\d+)/g)) {
        if (!found.has(Number(number))) found.set(Number(number), { source, column: column! });
      }
    }
  }
  return (number) => found.get(number);
}
