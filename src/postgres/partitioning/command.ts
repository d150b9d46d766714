/** Commands that change which partitions a table has, as statements carry them. */

import type { RowKey } from './strays.ts';

/** `create` is CREATE TABLE ... PARTITION OF, or a standalone table that is attached later. */
export type PartitionCommandKind = 'create' | 'attach' | 'detach' | 'detach concurrently' | 'drop';

/** A command on the statement's table. Relations are given by their lock IDs. */
export interface PartitionCommand {
  readonly kind: PartitionCommandKind;
  /** The partitioned table; null if the table to be dropped is not a partition. */
  readonly parent: number | null;
  readonly parentIndexes: readonly number[];
  /** The indexes of the table that is attached, detached or dropped. */
  readonly indexes: readonly number[];
  /** The table number of the default partition; null if there is none. */
  readonly defaultPartition: number | null;
  /** Whether the table is a partition in the schema. */
  readonly isPart: boolean;
  /** ATTACH: a CHECK constraint implies the bounds, so the table is not scanned. */
  readonly isChecked: boolean;
  /**
   * CREATE: makes a partition directly, a table that is then attached (as pg_partman does), or a
   * chunk under a lock that is already held on the parent.
   */
  readonly made: 'partition' | 'attached' | 'chunk';
  /** CREATE, ATTACH: whether the new bounds include a key. */
  readonly takes: (key: RowKey) => boolean;
  /** Whether it has a TOAST table. */
  readonly hasToast: boolean;
  /** Tables with foreign keys to it or, while it is a partition, to its parent. */
  readonly referringTables: readonly number[];
  /** Tables that its own foreign keys refer to, with their partitions. */
  readonly referencedTables: readonly number[];
  /** CREATE, ATTACH: the other tables of the foreign keys from and to the parent. */
  readonly linkedTables?: readonly number[];
  /** ATTACH: those of `linkedTables` to which the table has the parent's foreign key already. */
  readonly adoptedTables?: readonly number[];
  /** DROP ... CASCADE: the ancestors that foreign keys refer to, with all of their partitions. */
  readonly referencedTree?: readonly number[];
  /** Whether rows of `referringTables` reference its rows. */
  readonly isReferred: boolean;
  /** DROP ... CASCADE. */
  readonly cascades: boolean;
  /** The number of partitions of the parent. */
  readonly siblings: number;
  /** IF EXISTS, or IF NOT EXISTS: it is no error if there is nothing to do. */
  readonly ifExists: boolean;
}
