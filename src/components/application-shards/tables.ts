/** The workload's tables, as far as the `shards` section refers to them. */

import type { Workload } from '../../scenario/workload-model.ts';
import { distributionOf, pgbenchDistribution, REFERENCE } from '../../sql/compile/shards/tables.ts';
import { tableName } from '../../sql/compile/tables/catalog.ts';
import { TABLES } from '../../sql/script/pgbench/tables.ts';

/** Returns the names of all tables, and of the sharded ones; null before they are planned. */
export function tablesOf({ schema, plans, layout }: Workload) {
  if (layout === undefined || (schema !== null && plans === null)) return null;
  const catalog = schema === null ? null : plans!.catalog;
  const distribution = catalog ? distributionOf(catalog, layout) : pgbenchDistribution(layout);
  return {
    all: catalog?.tables.map(tableName) ?? TABLES.map(({ relation }) => relation.name),
    sharded: [...distribution.keys()].filter((table) => distribution.get(table) !== REFERENCE),
  };
}
