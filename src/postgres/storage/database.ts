/**
 * What a cluster's servers have in common: tables and indexes along the history of its primaries,
 * and the transaction ids that were given out. Each server sees them through buffers of its own.
 *
 * Left out: that a server which is behind, or whose history was discarded, has other contents. A
 * new primary takes the tables over with the row versions of transactions that were lost; they
 * count as live where the real ones are gone, which is few among a table's rows.
 */
import { type CatalogEntry, catalogEntry } from '../autovacuum/catalog.ts';
import type { CompressedChunk } from '../columnar/chunk.ts';
import { Table, type TableDefinition } from '../heap/relation.ts';
import { CatalogPages } from '../partitioning/catalog-pages.ts';
import { PartitionStates } from '../partitioning/states.ts';
import type { PreparedTransaction } from '../prepared-transactions.ts';
import type { Authors } from '../procarray/subtrans.ts';
import type { ErrorResponse, Relation, Verb } from '../statement.ts';

/** The errors of changes that a publication would have to send (CheckCmdReplicaIdentity). */
export interface UnidentifiedRows {
  readonly update: ErrorResponse | null;
  readonly delete: ErrorResponse | null;
}

export class Database {
  /** TOAST tables come after all others. */
  readonly tables: Table[];
  private readonly toastIndexes: readonly number[];
  /** What pg_class says of each of them. */
  readonly catalog: CatalogEntry[];
  /** Which tables are partitions by now, and which are gone. */
  readonly partitions = new PartitionStates();
  /** Chunks of which a part is compressed, by the number of their table. */
  readonly compressed = new Map<number, CompressedChunk>();
  readonly catalogPages = new CatalogPages();
  /** Publications want rows identified: why those of a table (by its place) cannot be changed. */
  readonly unidentified = new Map<number, UnidentifiedRows>();
  /** Who changed which row, once there are subtransactions. */
  authors: Authors | null = null;
  /** Names of databases and tablespaces that WAL speaks of. */
  readonly names: string[] = [];
  /** Transactions that are prepared, by their names. */
  readonly prepared = new Map<string, PreparedTransaction>();
  /** Beyond all ids in its pages: what a new primary goes on from. */
  nextXid = 3;

  constructor(definitions: readonly TableDefinition[]) {
    const tables = definitions.map((definition) => new Table(definition));
    this.tables = [...tables, ...tables.flatMap(({ toast }) => toast?.table ?? [])];
    let next = tables.length;
    this.toastIndexes = tables.map(({ toast }) => (toast === null ? -1 : next++));
    this.catalog = this.tables.map(catalogEntry);
    definitions.forEach(({ isAbsent }, index) => {
      if (isAbsent) this.partitions.drop(index);
    });
  }

  numberOf(name: string): number {
    const number = this.names.indexOf(name);
    return number >= 0 ? number : this.names.push(name) - 1;
  }

  /** The index of a table's TOAST table; -1 if it has none. */
  toastOf(index: number): number {
    return this.toastIndexes[index] ?? -1;
  }

  /** Gives a table new contents, and its TOAST table with it. */
  replace(index: number, table: Table): void {
    this.tables[index] = table;
    if (table.toast === null) return;
    this.tables[this.toastOf(index)] = table.toast.table;
    this.catalog[this.toastOf(index)] = catalogEntry(table.toast.table);
  }

  /** The table and its files are gone: what is left in its place is empty. */
  drop(index: number): void {
    const empty = new Table({ ...this.tables[index]!.definition, rows: 0, indexes: [] });
    this.replace(index, empty);
    this.catalog[index] = catalogEntry(empty);
    this.partitions.drop(index);
  }

  /** Why rows of a table cannot be changed so by anybody; null: they can. */
  refusal(verb: Verb, relation: Relation | null): ErrorResponse | null {
    if (this.unidentified.size === 0 || (verb !== 'update' && verb !== 'delete')) return null;
    return this.unidentified.get(relation!.index)?.[verb] ?? null;
  }

  /** Pages of all files. */
  get pages(): number {
    let pages = 0;
    for (const table of this.tables) pages += table.pages;
    return pages;
  }
}
