/**
 * The keys of rows in default partitions. Adding a partition must check whether any falls within
 * its bounds (partbounds.c: check_default_partition_contents).
 *
 * Left out: rows that predate the run have unknown keys and are assumed to fit no later partition.
 * In a table without an index, deletions are not tracked and all rows count as live.
 */
import type { Table } from '../heap/relation.ts';

/** A number, a simulated time or a text; null if unknown. */
export type RowKey = number | string | null;

export class Strays {
  private readonly tables = new Map<number, Map<number, RowKey>>();

  /** Records a row inserted into a default partition. */
  add(table: number, row: number, key: RowKey): void {
    if (key === null) return;
    const rows = this.tables.get(table) ?? new Map<number, RowKey>();
    rows.set(row, key);
    this.tables.set(table, rows);
  }

  /** The first live row, in insertion order, whose key `takes` accepts; -1 if there is none. */
  firstOf(index: number, table: Table, takes: (key: RowKey) => boolean): number {
    for (const [row] of this.alive(index, table, takes)) return row;
    return -1;
  }

  /** The greatest numeric key among live rows; null if there is none. */
  greatest(index: number, table: Table): number | null {
    let greatest: number | null = null;
    for (const [, key] of this.alive(index, table, (each) => typeof each === 'number')) {
      if (greatest === null || (key as number) > greatest) greatest = key as number;
    }
    return greatest;
  }

  /** Yields the live rows whose keys `takes` accepts, and discards deleted ones. */
  private *alive(
    index: number,
    { heap, indexes }: Table,
    takes: (key: RowKey) => boolean,
  ): Generator<readonly [row: number, key: RowKey]> {
    const rows = this.tables.get(index);
    for (const [row, key] of rows ?? []) {
      if (indexes.length > 0 && heap.rows.blockOf(row) < 0) rows!.delete(row);
      else if (takes(key)) yield [row, key];
    }
  }
}
