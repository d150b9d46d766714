/**
 * The disk space of one server's tables. Files grow one page at a time (md.c:mdextend) and shrink
 * when vacuum truncates them. If the disk has no space for a new page, the statement that needs it
 * fails with error 53100; existing pages can still be changed.
 *
 * Left out: forks other than the main one, and extension by several pages at once. A statement
 * whose index split finds no space fails, but later statements see the leaf as split. A standby's
 * files grow only after its promotion.
 */

import { PAGE_BYTES } from '../../hardware/sizes.ts';
import type { PageStore } from '../../storage/page-store.ts';
import { placementOf } from '../heap/hot.ts';
import { findPage } from '../heap/insert-page.ts';
import { align, wantedFreeBytes } from '../heap/page-layout.ts';
import type { Table } from '../heap/relation.ts';
import type { WalRecord } from '../wal/wal-record.ts';

export class TableFiles {
  private readonly store: PageStore;
  private readonly tables: readonly Table[];
  /** Pages of each table and its indexes: allocated on disk, and as of the last `follow`. */
  private readonly allocated: number[];
  private readonly seen: number[];

  /** The tables' initial size is already accounted for on the disk. */
  constructor(store: PageStore, tables: readonly Table[]) {
    this.store = store;
    this.tables = tables;
    this.allocated = tables.map(({ pages }) => pages);
    this.seen = [...this.allocated];
  }

  /** Whether the disk is too full for any file to grow. */
  get areStuck(): boolean {
    return !this.store.hasRoom(PAGE_BYTES);
  }

  /** Updates a table's disk usage after a change. Returns false if it grew and the disk is full. */
  follow(index: number): boolean {
    const { pages, toast } = this.tables[index]!;
    if (toast !== null && !this.follow(this.tables.lastIndexOf(toast.table))) return false;
    const more = pages - this.allocated[index]!;
    if (more === 0) return true;
    const grew = pages > this.seen[index]!;
    this.seen[index] = pages;
    if (!this.store.extend(more * PAGE_BYTES)) return !grew;
    this.allocated[index] = pages;
    return true;
  }
}

interface Change {
  readonly verb: string;
  readonly row: number;
  /** The block the backend last inserted into; -1 if none. */
  readonly block: number;
  readonly horizon: number;
}

/**
 * Whether an insert or update would have to extend the table. An update first prunes the row's page
 * if that is worthwhile.
 */
export function needsNewPage(
  log: { log(table: Table, records: readonly WalRecord[]): void },
  table: Table,
  change: Change,
): boolean {
  const { heap } = table;
  const { tupleBytes, fillfactor } = heap.definition;
  if (change.verb !== 'insert' && change.verb !== 'update') return false;
  if (change.verb === 'update') {
    const block = heap.rows.blockOf(change.row);
    if (block < 0) return false;
    const { record } = heap.fetch(block, change.horizon);
    if (record !== null) log.log(table, [record]);
    const placement = placementOf(align(tupleBytes), heap.freeBytesOf(block), false);
    if (placement !== 'other page') return false;
  }
  const wanted = wantedFreeBytes(tupleBytes, fillfactor);
  return findPage(heap, heap.freeSpace, { block: change.block }, wanted).extends;
}
