/** What is known about the columns that a statement compares: their values, rows and indexes. */
import { factsFor, wholeFacts } from '../../compile/partitions/hierarchy.ts';
import { ASSUMED_TIME_SPAN, secondsOf } from '../../compile/scans/timestamps.ts';
import { type Catalog, type CatalogTable, tableName } from '../../compile/tables/catalog.ts';
import { distinctValues } from '../../compile/tables/definitions.ts';
import type { ColumnFacts, Facts, TableFacts } from '../../compile/tables/facts.ts';
import { ValueShares } from '../../compile/tables/value-shares.ts';
import type { Met, Source, Uses } from './uses.ts';
import type { Clock } from './values.ts';

const DEFAULT_NOW = '2025-01-01';

/** The tables of a request and their contents. */
export interface Contents {
  readonly catalog: Catalog;
  readonly facts: Facts;
  /** The value of now(), as in the request. */
  readonly now: string | undefined;
  /** The numbers of the statement's parameters that it passes to user-defined functions. */
  readonly routineArguments?: ReadonlySet<number>;
}

export function factsOf({ catalog, facts }: Contents, table: CatalogTable): TableFacts | undefined {
  return table.kind === 'p' ? wholeFacts(catalog, facts, table) : factsFor(catalog, facts, table);
}

export function columnFactsOf(
  contents: Contents,
  { source, column }: Met,
): ColumnFacts | undefined {
  return factsOf(contents, source.table)?.columns[column.name];
}

/** The number of distinct values in a column, at least 1. */
export function countOf(contents: Contents, { source: { table }, column }: Met): number {
  return Math.max(1, Math.floor(distinctValues(table, column, factsOf(contents, table))));
}

export function sharesOf(contents: Contents, met: Met): ValueShares {
  return new ValueShares(countOf(contents, met), columnFactsOf(contents, met));
}

/** The value of now(), in seconds since 1970. */
export function nowOf({ now }: Contents): number {
  return secondsOf(now?.replace(' UTC', '') ?? DEFAULT_NOW);
}

/** Spreads a time column's values over its histogram or partitions, else over the last year. */
export function clockOf(contents: Contents, met: Met | undefined): Clock {
  const now = nowOf(contents);
  if (met === undefined) return { first: now, step: 0 };
  const bounds = columnFactsOf(contents, met)?.histogram ?? [];
  const [from, to] = [secondsOf(bounds[0] ?? ''), secondsOf(bounds.at(-1) ?? '')];
  const [first, last] = from < to ? [from, to] : [now - ASSUMED_TIME_SPAN, now];
  return { first, step: (last - first) / countOf(contents, met) };
}

export function nameOf({ source, column }: Met): string {
  return `${tableName(source.table)}.${column.name}`;
}

export function isSame(one: Met | undefined, other: Met): boolean {
  return one?.source === other.source && one.column === other.column;
}

/** The mean number of a table's rows that pass the statement's equality conditions on it. */
export function rowsAfterEqualities(source: Source, found: Uses, contents: Contents): number {
  const equal = found.comparisons.filter((each) => each.source === source && each.role === 'equal');
  const columns = new Map(equal.map((each) => [each.column, effectiveCountOf(contents, each)]));
  const rows = factsOf(contents, source.table)?.rows ?? 0;
  return [...columns.values()].reduce((left, count) => left / count, rows);
}

/** The number of equally frequent values that would give a drawn value as many rows. */
export function effectiveCountOf(contents: Contents, met: Met): number {
  const shares = sharesOf(contents, met);
  if (!shares.isSkewed || shares.total === 0) return shares.distinct;
  return 1 / shares.meanShare(shares.frequent.map((share) => share / shares.total));
}

/** Whether the column at a 1-based position equals one value, directly or through a join. */
function isFixed(source: Source, place: number, { comparisons, joins }: Uses): boolean {
  const met = { source, column: source.table.columns[place - 1]! };
  const isEqual = (to: Met) =>
    comparisons.some((each) => each.role === 'equal' && isSame(each, to));
  return isEqual(met) || joins.some(([one, other]) => isSame(one, met) && isEqual(other));
}

/** Whether the statement gives a whole unique key of the table. */
export function isLookedUp(source: Source, found: Uses): boolean {
  return source.table.indexes.some(
    ({ unique, columns }) => unique && columns.every((place) => isFixed(source, place, found)),
  );
}

/** Whether an index can search by a column, given the statement's equality conditions. */
export function isIndexed({ source, column }: Met, found: Uses): boolean {
  const place = source.table.columns.indexOf(column) + 1;
  return source.table.indexes.some(({ method, columns, definition }) => {
    const at = columns.indexOf(place);
    if (at < 0) return columns[0] === 0 && definition.split(/\W+/).includes(column.name);
    const before = method === 'btree' ? columns.slice(0, at) : [];
    return before.every((each) => isFixed(source, each, found));
  });
}
