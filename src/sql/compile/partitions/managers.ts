/** The extension that manages a table's partitions. */
import type { CalendarStep } from '../../../workload/calendar.ts';

export type PartitionManager =
  /** pg_partman, whose `run_maintenance` creates future partitions and drops old ones. */
  | {
      readonly kind: 'partman';
      /** The number of partitions to create ahead of the current one. */
      readonly premake: number;
      /** Partitions that ended longer ago than this are removed; null keeps them all. */
      readonly retention: CalendarStep | null;
      /** Whether expired partitions are detached rather than dropped (`retention_keep_table`). */
      readonly keepsTables: boolean;
    }
  /** TimescaleDB, which creates a chunk when a row needs one. */
  | {
      readonly kind: 'hypertable';
      /** Null if chunks are not compressed. */
      readonly compression: Compression | null;
    };

/** `ALTER TABLE ... SET (timescaledb.compress, ...)`. */
export interface Compression {
  /** Each value of these columns gets separate batches. */
  readonly segmentBy: readonly string[];
  /** The column that orders the rows within a batch. */
  readonly orderBy: string;
}

/** Keyed by the name of the partitioned table. */
export type PartitionManagers = ReadonlyMap<string, PartitionManager>;
