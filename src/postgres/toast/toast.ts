/**
 * The out-of-line values of a table (heaptoast.c, toast_internals.c, detoast.c). Each value is a
 * run of chunk rows in a TOAST table, which is an ordinary table with one b-tree: it is buffered,
 * logged, replayed and vacuumed like any other.
 *
 * All chunks of a table have the same mean length, and a column's values all have its mean size.
 */
import type { Actor } from '../heap/heap-change.ts';
import type { InsertTarget } from '../heap/insert-page.ts';
import type { KeptRows } from '../heap/kept-rows.ts';
import type { Table, TablePage } from '../heap/relation.ts';
import type { ExtraWork } from './extra-work.ts';

/** A column whose values are stored out of line. */
export interface ToastedColumn {
  readonly name: string;
  /** Chunks of one value. */
  readonly chunks: number;
  /** The fraction of rows whose value is out of line. */
  readonly share: number;
  /** One value before compression. */
  readonly rawBytes: number;
  /** Whether compression is tried when a value is written: not with storage EXTERNAL. */
  readonly isCompressed: boolean;
}

/** Returns the number of TOAST chunks that `rows` rows need. */
export function chunksOf(columns: readonly ToastedColumn[], rows: number): number {
  return columns.reduce((sum, { chunks, share }) => sum + chunks * Math.floor(rows * share), 0);
}

export class Toast {
  readonly table: Table;
  private readonly columns: readonly ToastedColumn[];
  /** By column: the first chunk of the loaded values, and of each value written since. */
  private readonly loaded: readonly number[];
  private readonly written: readonly Map<number, number>[];
  private readonly loadedRows: number;
  private readonly target: InsertTarget = { block: -1 };
  private readonly all: readonly number[];
  /** After a rewrite, the rows whose values were loaded. */
  private readonly kept: KeptRows | undefined;

  constructor(
    table: Table,
    columns: readonly ToastedColumn[],
    loadedRows: number,
    kept?: KeptRows,
  ) {
    this.kept = kept;
    this.table = table;
    this.columns = columns;
    this.loadedRows = loadedRows;
    this.loaded = columns.map((_, at) => chunksOf(columns.slice(0, at), loadedRows));
    this.written = columns.map(() => new Map());
    this.all = columns.map((_, at) => at);
  }

  /** The pages that fetching a row's values reads: one descent of the index for each value. */
  pagesOf(row: number, columns: readonly number[]): TablePage[] {
    const pages: TablePage[] = [];
    for (const column of columns) this.addPages(row, column, pages);
    return pages;
  }

  /** The bytes that fetching a row's values produces. */
  bytesOf(row: number, columns: readonly number[]): number {
    const fetched = columns.filter((column) => this.firstChunk(row, column) >= 0);
    return fetched.reduce((sum, column) => sum + this.columns[column]!.rawBytes, 0);
  }

  /** Stores new values of a row. */
  insert(row: number, { xid, horizon }: Actor, work: ExtraWork, columns = this.all): void {
    const { table } = this;
    for (const column of columns) {
      if (!this.isOutOfLine(row, column)) continue;
      const { chunks, rawBytes, isCompressed } = this.columns[column]!;
      const written = this.written[column]!;
      const before = written.get(row);
      written.set(row, table.heap.nextRow);
      work.undo.push(() => (before === undefined ? written.delete(row) : written.set(row, before)));
      if (isCompressed) work.compressedBytes += rawBytes;
      const end = table.heap.pages;
      for (let i = 0; i < chunks; i++) {
        const change = table.insert(xid, horizon, this.target);
        const isNew = (page: TablePage) =>
          page >= table.pageAt(end) && page < table.pageAt(table.heap.pages);
        work.reads.push(...change.reads.filter((page) => !isNew(page)));
        work.records.push(...change.records);
        work.chunks.push(change);
      }
    }
  }

  /** Deletes the chunks of a row's values; they stay as dead tuples until vacuum. */
  delete(row: number, { xid, horizon }: Actor, work: ExtraWork, columns = this.all): void {
    for (const column of columns) {
      const first = this.firstChunk(row, column);
      if (first < 0) continue;
      this.addPages(row, column, work.reads);
      for (let i = 0; i < this.columns[column]!.chunks; i++) {
        const change = this.table.delete(first + i, { xid, horizon });
        if (change === null) continue;
        work.reads.push(change.reads.at(-1)!);
        work.records.push(...change.records);
        work.chunks.push(change);
      }
    }
  }

  private addPages(row: number, column: number, pages: TablePage[]): void {
    const first = this.firstChunk(row, column);
    if (first < 0) return;
    const { table } = this;
    const index = table.indexes[0]!;
    for (const block of index.descend(first)) pages.push(table.indexPage(0, block));
    let last = -1;
    for (let i = 0; i < this.columns[column]!.chunks; i++) {
      const block = table.heap.rows.blockOf(first + i);
      if (block >= 0 && block !== last) pages.push(table.pageAt(block));
      last = block;
    }
  }

  /** The row number of a value's first chunk; -1 if the value is null or in line. */
  private firstChunk(row: number, column: number): number {
    const written = this.written[column]!.get(row);
    if (written !== undefined) return written;
    const rank = this.kept === undefined ? row : this.kept.rankOf(row);
    if (rank < 0 || rank >= this.loadedRows || !this.isOutOfLine(rank, column)) return -1;
    const { chunks, share } = this.columns[column]!;
    return this.loaded[column]! + chunks * Math.floor(rank * share);
  }

  private isOutOfLine(row: number, column: number): boolean {
    const { share } = this.columns[column]!;
    return Math.floor((row + 1) * share) > Math.floor(row * share);
  }
}
