/** Each server's share of the tables of a sharded scenario. */

import type { TableDefinition } from '../postgres/heap/relation.ts';
import { chunksOf } from '../postgres/toast/toast.ts';
import type { DistributedTables } from '../sql/compile/shards/direct.ts';
import type { DataLayout } from '../sql/compile/shards/layout.ts';
import { TableShare } from '../sql/compile/shards/shares.ts';
import {
  type Distribution,
  distributionOf,
  pgbenchDistribution,
  REFERENCE,
} from '../sql/compile/shards/tables.ts';
import type { Workload } from './workload-model.ts';

export function distributionIn({ plans, schema }: Workload, layout: DataLayout): Distribution {
  if (schema === null || plans === null) return pgbenchDistribution(layout);
  return distributionOf(plans.catalog, layout);
}

/** Returns how the `whole` tables are distributed. */
export function distributedTables(
  workload: Workload,
  layout: DataLayout,
  whole: readonly TableDefinition[],
): DistributedTables {
  const distribution = distributionIn(workload, layout);
  const shares = whole.map(({ name, rows }) => {
    const column = distribution.get(name) ?? REFERENCE;
    return column === REFERENCE ? undefined : new TableShare(column, rows, layout);
  });
  return { distribution, shares, isPgbench: workload.schema === null };
}

/** Returns the tables as the cluster of `primary` holds them. */
export function heldTables(
  workload: Workload,
  primary: string,
  whole: TableDefinition[],
): TableDefinition[] {
  const { layout } = workload;
  if (layout === undefined) return whole;
  const { shares, distribution } = distributedTables(workload, layout, whole);
  const holdsShards = !layout.withoutShards.includes(primary);
  // Citus keeps the tables that are not distributed on its coordinator.
  const lacksLocal = layout.rules === 'citus' && holdsShards && layout.withoutShards.length > 0;
  return whole.map((table, at) => {
    const share = shares[at];
    if (share === undefined && (distribution.has(table.name) || !lacksLocal)) return table;
    const rows = holdsShards ? (share?.nodeRows ?? 0) : 0;
    const { toast } = table;
    if (toast === undefined) return { ...table, rows };
    const chunks = { ...toast.table, rows: chunksOf(toast.columns, rows) };
    return { ...table, rows, toast: { ...toast, table: chunks } };
  });
}
