/**
 * Recognizes an UPDATE or DELETE of the rows that a subquery locks, as in a job queue's
 * `WHERE id IN (SELECT id ... FOR UPDATE SKIP LOCKED)`. Joins and filters return an estimated
 * number of arbitrary rows. Such a statement would then change rows that other sessions have
 * locked, so it takes its rows from the subquery instead.
 */
import { leavesOf } from '../partitions/hierarchy.ts';
import { childrenOf, nodesOf, type PlanNode } from '../plan.ts';
import { columnsIn } from '../scans/conditions.ts';
import type { QueryContext } from '../scans/query.ts';
import { lockedScans } from './changes.ts';

export interface LockingSubquery {
  /** The node that returns the locked rows: LockRows, or the Limit above it. */
  readonly node: PlanNode;
  /** The subquery's alias of the changed table. */
  readonly alias: string;
}

/** A column of the changed table that must equal a column of `source`. */
interface Equality {
  readonly column: string;
  readonly source: string;
  readonly sourceColumn: string;
}

/** Returns the subquery whose rows `change` finds again by a unique key or by ctid, or null. */
export function lockingSubqueryOf(
  change: PlanNode,
  root: PlanNode,
  context: QueryContext,
): LockingSubquery | null {
  const table = context.rootOf(change);
  if (table === undefined || !['Update', 'Delete'].includes(change.Operation ?? '')) return null;
  const names = table.columns.map(({ name }) => name);
  const unique = table.indexes.filter((index) => index.unique);
  const keys = [['ctid'], ...unique.map(({ columns }) => columns.map((at) => names[at - 1]))];
  // A source column with a name that the table lacks is taken for the key under another name.
  const equalities = equalitiesOf(change, context).filter(
    ({ column, sourceColumn }) => sourceColumn === column || !names.includes(sourceColumn),
  );
  const stored = [table, ...leavesOf(context.world.catalog, table)];
  for (const source of new Set(equalities.map((each) => each.source))) {
    const equal = equalities.filter((each) => each.source === source);
    if (!keys.some((key) => key.every((name) => equal.some(({ column }) => column === name))))
      continue;
    const node = producerOf(source, root);
    const lock = node?.['Node Type'] === 'Limit' ? childrenOf(node)[0] : node;
    if (node === undefined || lock?.['Node Type'] !== 'LockRows' || isLateral(node, root)) continue;
    const scans = lockedScans(lock, context).filter((scan) =>
      stored.includes(context.tableOf(scan).catalog),
    );
    const [alias, ...others] = new Set(scans.map((scan) => context.baseOf(scan)));
    if (alias !== undefined && others.length === 0) return { node, alias };
  }
  return null;
}

function conditionTexts(node: PlanNode): string[] {
  const joins = [node['Hash Cond'], node['Merge Cond'], node['Join Filter']];
  const scans = [node['Index Cond'], node['TID Cond'], node.Filter];
  return [...joins, ...scans].filter((text) => text !== undefined);
}

/** Returns the plain equalities that every changed row satisfies. */
function equalitiesOf(change: PlanNode, context: QueryContext): Equality[] {
  const nodes = nodesOf(change);
  const isTarget = (alias: string) =>
    nodes.some((node) => node.Alias === alias && context.baseOf(node) === change.Alias);
  return nodes
    .filter((node) => /^(Inner|(Right )?Semi)$/.test(node['Join Type'] ?? 'Inner'))
    .flatMap(conditionTexts)
    .filter((text) => !/ OR |NOT \(/.test(text))
    .flatMap((text) => text.split(' AND '))
    .filter((text) => /^[^-+*/%<>|=]+ = [^-+*/%<>|=]+$/.test(text.replace(/"[^"]*"/g, 'name')))
    .flatMap((text): Equality[] => {
      const [first, second, ...more] = columnsIn(text);
      if (first === undefined || second === undefined || more.length > 0) return [];
      const [own, other] = isTarget(first[0]) ? [first, second] : [second, first];
      return isTarget(own[0]) ? [{ column: own[1], source: other[0], sourceColumn: other[1] }] : [];
    });
}

/** Returns the node that produces all rows of a subquery, CTE or InitPlan. */
function producerOf(source: string, root: PlanNode): PlanNode | undefined {
  const nodes = nodesOf(root);
  let node = nodes.find((each) => each.Alias === source || each['Subplan Name'] === source);
  while (node !== undefined && node.Filter === undefined) {
    const { 'Node Type': kind, 'CTE Name': cte } = node;
    if (kind === 'Subquery Scan') node = childrenOf(node)[0];
    else if (kind === 'CTE Scan') node = nodes.find((n) => n['Subplan Name'] === `CTE ${cte}`);
    else break;
  }
  return node;
}

/** Whether a subquery refers to tables outside it, and so runs once for each of their rows. */
function isLateral(subquery: PlanNode, root: PlanNode): boolean {
  const inside = nodesOf(subquery);
  const outside = nodesOf(root).filter((node) => !inside.includes(node));
  const used = inside.flatMap(conditionTexts).flatMap(columnsIn);
  return used.some(([alias]) => outside.some((node) => node.Alias === alias));
}
