/** Decides how a parameter is drawn from what it is used for, and describes the guess. */

import { counted } from '../../../kernel/format.ts';
import type { ParameterDraw } from '../../compile/parameters.ts';
import { factsFor, wholeFacts } from '../../compile/partitions/hierarchy.ts';
import { secondsOf } from '../../compile/scans/timestamps.ts';
import { type Catalog, type CatalogTable, tableName } from '../../compile/tables/catalog.ts';
import { distinctValues, knownDistinct } from '../../compile/tables/definitions.ts';
import type { Facts, TableFacts } from '../../compile/tables/facts.ts';
import type { Comparison, Met, Use, Uses } from './uses.ts';
import type { Clock } from './values.ts';

/** A range is made wide enough for about this many rows. */
const RANGE_ROWS = 100;
const PAGE_ROWS = 20;
/** Without statistics, the times in a column span the year before now. */
const YEAR = 365 * 86_400;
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

export interface Guess extends Pick<ParameterDraw, 'source' | 'written'> {
  /** Completes "$1 is ..."; null if the value makes no difference to the simulation. */
  readonly note: string | null;
}

export function factsOf({ catalog, facts }: Contents, table: CatalogTable): TableFacts | undefined {
  return table.kind === 'p' ? wholeFacts(catalog, facts, table) : factsFor(catalog, facts, table);
}

/** The number of distinct values in a column, at least 1. */
export function countOf(contents: Contents, { source: { table }, column }: Met): number {
  return Math.max(1, Math.floor(distinctValues(table, column, factsOf(contents, table))));
}

/** Spreads a time column's values over its histogram or partitions, else over the last year. */
export function clockOf(contents: Contents, met: Met | undefined): Clock {
  const now = secondsOf(contents.now?.replace(' UTC', '') ?? DEFAULT_NOW);
  if (met === undefined) return { first: now, step: 0 };
  const bounds = factsOf(contents, met.source.table)?.columns[met.column.name]?.histogram ?? [];
  const [from, to] = [secondsOf(bounds[0] ?? ''), secondsOf(bounds.at(-1) ?? '')];
  const [first, last] = from < to ? [from, to] : [now - YEAR, now];
  return { first, step: (last - first) / countOf(contents, met) };
}

const RANKS = ['equal', 'lower', 'upper', 'like', 'match', 'inserted', 'set'];

/** The use that decides a parameter's values. */
export function mainUse(uses: readonly Use[]): Use | undefined {
  const rank = ({ role, met }: Use) => {
    if (role === 'limit' || role === 'offset') return RANKS.length;
    return met === undefined ? RANKS.length + 1 : RANKS.indexOf(role);
  };
  return [...uses].sort((a, b) => rank(a) - rank(b))[0];
}

/** Returns null for a parameter that meets no column; it becomes a constant. */
export function guessFor(use: Use, all: Uses, contents: Contents): Guess | null {
  const { role, met } = use;
  if (role === 'offset') return { source: between(0, 0), note: '0 (OFFSET)' };
  if (role === 'limit') {
    const rows = use.wantsOne ? 1 : PAGE_ROWS;
    return { source: between(rows, rows), note: `${rows} (LIMIT)` };
  }
  if (met === undefined) return null;
  if (role === 'inserted' || role === 'set') return written(use, met, contents);
  if (role === 'lower' || role === 'upper') return bound(use, met, all, contents);
  return anyValue(met, contents);
}

function between(low: number, high: number): Guess['source'] {
  return { kind: 'uniform', low, high };
}

function nameOf({ source, column }: Met): string {
  return `${tableName(source.table)}.${column.name}`;
}

function anyValue(met: Met, contents: Contents): Guess {
  const count = countOf(contents, met);
  const { table } = met.source;
  const isAssumed = knownDistinct(table, met.column, factsOf(contents, table)) === null;
  const values = `${counted(count, 'value')}${isAssumed ? ' assumed' : ''}`;
  const note = `drawn from ${nameOf(met)} (${values})`;
  return { source: between(1, count), note };
}

function written({ role, isUpsert }: Use, met: Met, contents: Contents): Guess {
  const { table } = met.source;
  const place = table.columns.indexOf(met.column) + 1;
  const parent = parentOf(met, contents.catalog);
  // A composite key is made new by its last column, unless that refers to another table.
  const isKey = table.indexes.some(({ unique, columns }) => {
    return unique && columns.at(-1) === place && (columns.length === 1 || parent === undefined);
  });
  const isNew = isKey && role === 'inserted' && !isUpsert;
  const { source, note } = anyValue(parent ?? met, contents);
  const written = isNew ? 'new' : 'stored';
  const isInKey = table.indexes.some(({ unique, columns }) => unique && columns.includes(place));
  if (parent !== undefined || (isInKey && isUpsert)) return { source, written, note };
  return { source, written, note: isNew ? `a new value of ${nameOf(met)}` : null };
}

/** The column that a foreign key column refers to. */
function parentOf({ source, column }: Met, { tables }: Catalog): Met | undefined {
  const place = source.table.columns.indexOf(column) + 1;
  const key = source.table.references.find(({ columns }) => columns.includes(place));
  const table = tables.find((each) => key && tableName(each) === tableName(key.table));
  if (key === undefined || table === undefined) return undefined;
  const referenced = table.columns[key.referenced[key.columns.indexOf(place)]! - 1]!;
  return { source: { alias: table.name, table }, column: referenced };
}

/** One end of a range. */
function bound(use: Use, met: Met, { uses, comparisons }: Uses, contents: Contents): Guess {
  const count = countOf(contents, met);
  const onTable = comparisons.filter(({ source }) => source === met.source);
  const rows = rowsAfterEqualities(met, onTable, contents);
  const width = Math.min(count, Math.max(1, Math.round((count * RANGE_ROWS) / Math.max(1, rows))));
  const isOther = (role: string, other: Met | undefined) =>
    role === (use.role === 'lower' ? 'upper' : 'lower') &&
    other?.source === met.source &&
    other.column === met.column;
  const other = uses.find((each) => isOther(each.role, each.met) && each.number !== use.number);
  const size = `about ${counted(Math.max(1, Math.round((rows * width) / count)), 'row')}`;
  if (other !== undefined) {
    const note = `a range of ${nameOf(met)} with ${size}`;
    if (use.role === 'lower') return { source: between(1, count - width + 1), note };
    return { source: { kind: 'after', parameter: other.number, by: Math.max(1, width - 1) }, note };
  }
  if (use.isPaged || onTable.some((each) => isOther(each.role, each))) {
    return anyValue(met, contents);
  }
  const isLower = use.role === 'lower';
  const value = isLower ? count - width : width + 1;
  const end = `the ${isLower ? 'highest' : 'lowest'} values of ${nameOf(met)}, ${size}`;
  const note = `a bound that keeps ${width < count ? end : `any ${nameOf(met)}`}`;
  return { source: between(value, value), note };
}

function rowsAfterEqualities(met: Met, onTable: readonly Comparison[], contents: Contents): number {
  const equal = onTable.filter(({ role }) => role === 'equal');
  const columns = new Map(equal.map((each) => [each.column, countOf(contents, each)]));
  const rows = factsOf(contents, met.source.table)?.rows ?? 0;
  return [...columns.values()].reduce((left, count) => left / count, rows);
}
