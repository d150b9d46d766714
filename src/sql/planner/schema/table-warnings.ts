/** Warns where a statement uses a table with a property that the simulation ignores. */

import { nodesOf } from '../../compile/plan.ts';
import type { StatementPlans } from '../../compile/request.ts';
import { tableName } from '../../compile/tables/catalog.ts';
import type { PlanningSession } from '../session.ts';

interface SpecialTable {
  readonly schema: string;
  readonly name: string;
  readonly isUnlogged: boolean;
  readonly hasPolicies: boolean;
}

const SPECIAL_TABLES = `SELECT n.nspname AS schema, c.relname AS name,
    c.relpersistence = 'u' AS "isUnlogged", c.relrowsecurity AS "hasPolicies"
  FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
  WHERE c.relkind IN ('r', 'p') AND (c.relpersistence = 'u' OR c.relrowsecurity)
  ORDER BY c.oid`;

/** Warns once for each table, at the first statement that is affected. */
export async function warnOfTables(
  session: PlanningSession,
  statements: readonly StatementPlans[],
): Promise<void> {
  const tables = (await session.must(SPECIAL_TABLES)) as unknown as SpecialTable[];
  const nodes = tables.length === 0 ? [] : statements.map(({ generic }) => nodesOf(generic));
  const firstUse = ({ schema, name }: SpecialTable, type?: string) =>
    nodes.findIndex((own) =>
      own.some(
        (node) =>
          node['Relation Name'] === name &&
          node.Schema === schema &&
          (type === undefined || node['Node Type'] === type),
      ),
    );
  for (const table of tables.filter(({ isUnlogged }) => isUnlogged)) {
    const index = firstUse(table, 'ModifyTable');
    if (index < 0) continue;
    const why = 'is simulated as a logged table, so WAL volume and commit latency are overstated';
    session.warn(
      { kind: 'statement', index },
      -1,
      { kind: 'unlogged table', name: tableName(table) },
      why,
      'durability',
    );
  }
  const secured = tables.filter((table) => table.hasPolicies && firstUse(table) >= 0);
  if (secured.length === 0) return;
  const at = { kind: 'statement', index: firstUse(secured[0]!) } as const;
  const why = 'is not applied; add the conditions of its policies to the statements';
  session.warn(at, -1, `row-level security on ${secured.map(tableName).join(', ')}`, why, 'plan');
}
