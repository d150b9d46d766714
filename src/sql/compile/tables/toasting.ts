/**
 * Decides which values of a mean row are compressed and which move to the TOAST table
 * (heaptoast.c: heap_toast_insert_or_update), and defines that table.
 */
import type { TableDefinition } from '../../../postgres/heap/relation.ts';
import { chunksOf, type ToastedColumn } from '../../../postgres/toast/toast.ts';
import type { CatalogColumn, CatalogTable } from './catalog.ts';
import { NO_FACTS, type TableFacts } from './facts.ts';
import { storedWidth, tupleBytes } from './widths.ts';

/** TOAST_TUPLE_THRESHOLD, TOAST_TUPLE_TARGET_MAIN, TOAST_POINTER_SIZE, TOAST_MAX_CHUNK_SIZE. */
const THRESHOLD = 2032;
const MAIN_TARGET = 8160;
const POINTER = 18;
const CHUNK = 1996;
/** A chunk's tuple header, chunk_id, chunk_seq and length word. */
const CHUNK_HEADER = 36;
/** The approximate fraction of a TOAST table's size that is payload. */
const PAYLOAD = 0.85;

/** An out-of-line column with the stored bytes of one value. */
type OutOfLine = ToastedColumn & { readonly bytes: number };

export interface Toasting {
  /** The statistics with each width as it is in the heap tuple. */
  readonly inline: TableFacts | undefined;
  readonly columns: readonly OutOfLine[];
}

export function toastingOf(table: CatalogTable, facts: TableFacts | undefined): Toasting {
  if (facts === undefined) return { inline: facts, columns: [] };
  if (fullWidth(table, facts) <= THRESHOLD) return { inline: facts, columns: bySize(table, facts) };
  const target = Number(table.options?.['toast_tuple_target'] ?? THRESHOLD);
  const inline = { ...facts, columns: { ...facts.columns } };
  const columns: OutOfLine[] = [];
  const widthOf = (column: CatalogColumn) => storedWidth(column, inline.columns[column.name]);
  const setWidth = ({ name }: CatalogColumn, width: number) => {
    inline.columns[name] = { ...NO_FACTS, ...inline.columns[name], width };
  };
  const compress = (column: CatalogColumn) => {
    const stored = storageOf(column) === 'e' ? undefined : facts.columns[column.name]?.storedWidth;
    if (stored !== undefined && stored < widthOf(column)) setWidth(column, stored);
  };
  const moveOut = (column: CatalogColumn) => {
    const own = facts.columns[column.name];
    const share = 1 - (own?.nullFraction ?? 0);
    columns.push(outOfLine(column, widthOf(column), share, storedWidth(column, own)));
    setWidth(column, POINTER);
  };
  const pass = (storages: string, limit: number, act: (column: CatalogColumn) => void) => {
    const candidates = table.columns.filter((column) => storages.includes(storageOf(column)));
    for (const column of candidates.sort((a, b) => widthOf(b) - widthOf(a))) {
      const isWide = (inline.columns[column.name]?.width ?? 0) > POINTER + 6;
      if (isWide && fullWidth(table, inline) > limit) act(column);
    }
  };
  pass('xe', target, (column) => {
    compress(column);
    if (widthOf(column) > target) moveOut(column);
  });
  pass('xe', target, moveOut);
  pass('m', target, compress);
  pass('m', MAIN_TARGET, moveOut);
  return { inline, columns };
}

/** The width of a row without nulls: the rows that have the values decide where they go. */
function fullWidth(table: CatalogTable, facts: TableFacts): number {
  const full = Object.entries(facts.columns).map(([name, own]) => {
    return [name, { ...own, nullFraction: 0 }] as const;
  });
  return tupleBytes(table, { ...facts, columns: Object.fromEntries(full) });
}

function storageOf({ length, storage }: CatalogColumn): string {
  return length > 0 ? 'p' : (storage ?? 'x');
}

function outOfLine(column: CatalogColumn, bytes: number, share: number, raw: number): OutOfLine {
  const isCompressed = storageOf(column) !== 'e';
  const chunks = Math.ceil(bytes / CHUNK);
  return { name: column.name, chunks, share, rawBytes: raw, isCompressed, bytes };
}

/**
 * pg_stats counts an out-of-line value as its pointer, so its widths do not show TOAST. The size of
 * the TOAST table is then put down to a column as wide as a pointer, or else to the widest one.
 */
function bySize(table: CatalogTable, facts: TableFacts): OutOfLine[] {
  const { toastBytes = 0, rows } = facts;
  if (toastBytes === 0 || rows === 0) return [];
  const rank = (column: CatalogColumn) => {
    const width = storedWidth(column, facts.columns[column.name]);
    return width === POINTER ? Number.MAX_SAFE_INTEGER : width;
  };
  const candidates = table.columns.filter((column) => 'xe'.includes(storageOf(column)));
  const [column] = candidates.sort((a, b) => rank(b) - rank(a));
  if (column === undefined) return [];
  const perRow = (toastBytes * PAYLOAD) / rows;
  const notNull = 1 - (facts.columns[column.name]?.nullFraction ?? 0);
  const share = Math.min(notNull, perRow / THRESHOLD);
  return share > 0 ? [outOfLine(column, perRow / share, share, perRow / share)] : [];
}

/** The TOAST table of a table, which takes two relation numbers from `relation` on. */
export function toastDefinition(
  owner: TableDefinition,
  columns: readonly OutOfLine[],
  relation: number,
): NonNullable<TableDefinition['toast']> {
  const total = (of: (column: OutOfLine) => number) =>
    columns.reduce((sum, column) => sum + column.share * of(column), 0);
  const chunkBytes = total(({ bytes }) => bytes) / total(({ chunks }) => chunks);
  const name = `pg_toast_${owner.name}`;
  const index = {
    name: `${name}_index`,
    relation: relation + 1,
    keyBytes: 8,
    unique: true,
    fillfactor: 90,
    rowsPerKey: 1,
    correlation: 'exact',
  } as const;
  const table: TableDefinition = {
    name,
    relation,
    rows: chunksOf(columns, owner.rows),
    tupleBytes: CHUNK_HEADER + Math.round(chunkBytes),
    fillfactor: 100,
    version: owner.version,
    options: owner.options ?? {},
    // Less hot than any heap: a value is read only when its column is needed.
    heat:
      (owner.heat ?? 1) /
      (4 *
        Math.max(
          1,
          total(({ chunks }) => chunks),
        )),
    isToast: true,
    indexes: [index],
  };
  return { table, columns };
}
