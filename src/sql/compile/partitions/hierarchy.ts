/**
 * The partition hierarchy and the statistics of each partition (partbounds.c, execPartition.c).
 *
 * A partitioned table's rows are divided evenly among the partitions that have no statistics of
 * their own. A default partition is empty unless its statistics say otherwise, or no other
 * partition can hold the rows. `routing.ts` chooses the partition for a new row.
 */
import { type Catalog, type CatalogTable, tableName } from '../tables/catalog.ts';
import { type Facts, NO_FACTS, type TableFacts } from '../tables/facts.ts';

/** Returns a table's partitions, in creation order. */
export function partitionsOf(catalog: Catalog, table: CatalogTable): readonly CatalogTable[] {
  return treeOf(catalog).parts.get(table) ?? [];
}

/** Returns the parent of a partition. */
export function parentOf(catalog: Catalog, table: CatalogTable): CatalogTable | undefined {
  return treeOf(catalog).parents.get(table);
}

/** The topmost partitioned table above a partition; any other table itself. */
export function rootOf(catalog: Catalog, table: CatalogTable): CatalogTable {
  const parent = parentOf(catalog, table);
  return parent === undefined ? table : rootOf(catalog, parent);
}

/** The bound of a default partition. */
const DEFAULT = 'DEFAULT';

interface Tree {
  /** The answers of `leavesOf` so far. */
  readonly leaves: Map<CatalogTable, readonly CatalogTable[]>;
  readonly parents: ReadonlyMap<CatalogTable, CatalogTable>;
  readonly parts: ReadonlyMap<CatalogTable, readonly CatalogTable[]>;
}

const TREES = new WeakMap<Catalog, Tree>();

/** Returns the hierarchy, cached per catalog because there may be thousands of partitions. */
function treeOf(catalog: Catalog): Tree {
  const known = TREES.get(catalog);
  if (known !== undefined) return known;
  const names = new Map(catalog.tables.map((table) => [tableName(table), table]));
  const parents = new Map<CatalogTable, CatalogTable>();
  const parts = new Map<CatalogTable, CatalogTable[]>();
  for (const table of catalog.tables) {
    const parent = table.parent && names.get(tableName(table.parent));
    if (!parent) continue;
    parents.set(table, parent);
    const siblings = parts.get(parent);
    if (siblings === undefined) parts.set(parent, [table]);
    else siblings.push(table);
  }
  const tree = { leaves: new Map(), parents, parts };
  TREES.set(catalog, tree);
  return tree;
}

/** Returns the leaf partitions of a table, or the table itself if it is not partitioned. */
export function leavesOf(catalog: Catalog, table: CatalogTable): readonly CatalogTable[] {
  if (table.kind === 'r') return [table];
  const { leaves } = treeOf(catalog);
  return leaves.getOrInsertComputed(table, () =>
    partitionsOf(catalog, table).flatMap((each) => leavesOf(catalog, each)),
  );
}

/** Returns the partition key column, or null if the key is not a single column. */
export function keyColumnOf({ partitionKey }: CatalogTable): string | null {
  const found = /^(?:RANGE|LIST|HASH) \("?([^",()]+)"?\)$/.exec(partitionKey ?? '');
  return found?.[1] ?? null;
}

/** Returns the bounds of a single-column range as text, or null for other bounds. */
export function rangeOf({ bound }: CatalogTable): readonly [from: string, to: string] | null {
  const found = /^FOR VALUES FROM \('?([^',)]+)'?\) TO \('?([^',)]+)'?\)$/.exec(bound ?? '');
  if (found === null || found[1] === 'MINVALUE' || found[2] === 'MAXVALUE') return null;
  return [found[1]!, found[2]!];
}

/** Returns a table's statistics. A partition without its own derives them from its parent. */
export function factsFor(
  catalog: Catalog,
  facts: Facts,
  table: CatalogTable,
): TableFacts | undefined {
  const own = facts[tableName(table)];
  const parent = parentOf(catalog, table);
  if (own !== undefined || parent === undefined) return own;
  const whole = factsFor(catalog, facts, parent);
  if (whole === undefined) return undefined;
  const { until } = whole;
  const isDefault = table.bound === DEFAULT;
  const isEmpty = isDefault ? hasBoundedRows(catalog, facts, parent) : isLater(table, until);
  const parts = isDefault ? 1 : sharers(catalog, facts, parent);
  const rows = isEmpty ? 0 : Math.round(whole.rows / parts);
  const columns = { ...whole.columns };
  const key = keyColumnOf(parent);
  const range = rangeOf(table);
  if (key !== null && range !== null) {
    const column = columns[key] ?? NO_FACTS;
    if (column.common.length === 0) columns[key] = { ...column, histogram: upTo(until, range) };
  }
  const { toastBytes } = whole;
  return {
    rows,
    columns,
    ...(toastBytes && { toastBytes: (toastBytes * rows) / (whole.rows || 1) }),
  };
}

/** Whether a partition other than the default one can have rows when the run starts. */
function hasBoundedRows(catalog: Catalog, facts: Facts, parent: CatalogTable): boolean {
  const until = facts[tableName(parent)]?.until;
  return partitionsOf(catalog, parent).some(
    (each) => each.bound !== DEFAULT && !facts[tableName(each)]?.isAbsent && !isLater(each, until),
  );
}

/** Whether a partition starts after the last row. Timestamps of one format sort as text. */
function isLater(table: CatalogTable, until: string | undefined): boolean {
  const range = rangeOf(table);
  return until !== undefined && range !== null && range[0] > until;
}

/** Truncates histogram bounds at the last row. */
function upTo(until: string | undefined, bounds: readonly string[]): string[] {
  const past = bounds.filter((bound) => until === undefined || bound < until);
  return until === undefined || past.length === bounds.length ? [...bounds] : [...past, until];
}

const SHARERS = new WeakMap<Facts, Map<CatalogTable, number>>();

/** Counts the partitions that share a table's rows. Cached, as there may be thousands. */
function sharers(catalog: Catalog, facts: Facts, parent: CatalogTable): number {
  const counts = SHARERS.getOrInsert(facts, new Map<CatalogTable, number>());
  let count = counts.get(parent);
  if (count === undefined) {
    const until = facts[tableName(parent)]?.until;
    const isUnknown = (each: CatalogTable) =>
      facts[tableName(each)] === undefined && !isLater(each, until);
    const parts = partitionsOf(catalog, parent).filter(({ bound }) => bound !== DEFAULT);
    count = parts.filter(isUnknown).length;
    counts.set(parent, count);
  }
  return count;
}

/** Counts the rows before each partition, which is where an ascending key starts in it. */
export function rowsBefore(catalog: Catalog, facts: Facts): ReadonlyMap<CatalogTable, number> {
  const totals = new Map<CatalogTable, number>();
  const before = new Map<CatalogTable, number>();
  for (const table of catalog.tables) {
    if (table.kind !== 'r') continue;
    const root = rootOf(catalog, table);
    const total = totals.get(root) ?? 0;
    before.set(table, total);
    totals.set(root, total + (factsFor(catalog, facts, table)?.rows ?? 0));
  }
  return before;
}

/** Returns the statistics of a whole partitioned table, whose key spans all ranges. */
export function wholeFacts(catalog: Catalog, facts: Facts, table: CatalogTable): TableFacts {
  const own = facts[tableName(table)] ?? { rows: 0, columns: {} };
  const key = keyColumnOf(table);
  const parts = partitionsOf(catalog, table).filter((each) => {
    return each.bound !== DEFAULT && facts[tableName(each)]?.isAbsent !== true;
  });
  const ranges = parts.map(rangeOf);
  if (key === null || ranges.length === 0 || ranges.includes(null)) return own;
  const column = own.columns[key] ?? NO_FACTS;
  if (column.common.length > 0 || column.histogram.length > 0) return own;
  const bounds = [...ranges.map((range) => range![0]), ranges.at(-1)![1]];
  return {
    ...own,
    columns: { ...own.columns, [key]: { ...column, histogram: upTo(own.until, bounds) } },
  };
}
