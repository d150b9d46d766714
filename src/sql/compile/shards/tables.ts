/** Which tables are distributed, and the statistics of one shard. */

import { TABLES } from '../../script/pgbench/tables.ts';
import { parentOf } from '../partitions/hierarchy.ts';
import { type Catalog, type CatalogTable, tableName } from '../tables/catalog.ts';
import { type Facts, NO_FACTS } from '../tables/facts.ts';
import { columnFinder, tableFinder } from '../tables/names.ts';
import type { DataLayout } from './layout.ts';

export const REFERENCE = 'reference';

/** The distribution column of a table, or `reference`. A table without an entry is local. */
export type Distribution = ReadonlyMap<string, string>;

type Choice = Pick<DataLayout, 'distribute' | 'key'>;

/** Returns the table at the top of a partition's hierarchy. */
export function rootOf(catalog: Catalog, table: CatalogTable): CatalogTable {
  const parent = parentOf(catalog, table);
  return parent === undefined ? table : rootOf(catalog, parent);
}

/** Returns the distribution by catalog names. Partitions are distributed like their parent. */
export function distributionOf(catalog: Catalog, { distribute, key }: Choice): Distribution {
  const find = tableFinder(catalog);
  const given = new Map([...distribute].map(([name, column]) => [find(name)[0], column]));
  return new Map(
    catalog.tables.flatMap((table) => {
      const written = given.get(rootOf(catalog, table)) ?? key;
      if (written === undefined) return [];
      const column = written === REFERENCE ? written : columnFinder(table)(written)[0]?.name;
      return column === undefined ? [] : [[tableName(table), column] as const];
    }),
  );
}

export function pgbenchDistribution({ distribute, key }: Choice): Distribution {
  return new Map(
    TABLES.flatMap(({ relation, columns }) => {
      const column = distribute.get(relation.name) ?? key;
      const isKnown = column === REFERENCE || columns.some(({ name }) => name === column);
      return isKnown ? [[relation.name, column!] as const] : [];
    }),
  );
}

/** Returns the statistics of an average shard. Other columns are independent of the sharding. */
export function shardFacts(facts: Facts, distribution: Distribution, shards: number): Facts {
  const divided = Object.entries(facts).map(([table, whole]) => {
    const key = distribution.get(table);
    if (key === undefined || key === REFERENCE) return [table, whole] as const;
    const rows = Math.ceil(whole.rows / shards);
    const columns = Object.entries(whole.columns).map(([name, column]) => {
      const { distinct } = column;
      if (distinct === null) return [name, column] as const;
      const own = Math.max(1, Math.min(rows, Math.ceil(distinct / (name === key ? shards : 1))));
      return [name, { ...column, distinct: own, ...(name === key && NO_COMMON) }] as const;
    });
    const toast = whole.toastBytes !== undefined && { toastBytes: whole.toastBytes / shards };
    return [table, { ...whole, rows, columns: Object.fromEntries(columns), ...toast }] as const;
  });
  return Object.fromEntries(divided);
}

/** A common value of the distribution column is in one shard only. */
const NO_COMMON = { common: NO_FACTS.common };
