/** What sources say about the database and its load, before it becomes a `workload` section. */

import type { Tables } from '../measure/tables/activity.ts';
import type { TransactionSample } from './shapes/sample.ts';

export interface ImportedWorkload {
  /** DDL statements without data, in the order in which they run. `cleanSchema` masks strings. */
  readonly schema: SchemaStatement[];
  /** By `tableKey`. */
  readonly tables: Map<string, TableFigures>;
  activity: Activity | null;
  /** What ran on the standbys, by server name. */
  readonly onStandbys: Map<string, Activity>;
  /** The transactions of the statement logs, and the name of the first log; absent without one. */
  logged?: { readonly source: string; readonly sample: TransactionSample };
}

export interface SchemaStatement {
  readonly source: string;
  /** Ends with a semicolon. */
  readonly sql: string;
}

export interface TableFigures {
  /** Null if no source gave a count. */
  rows: number | null;
  /** Whether `rows` is only estimated from the size of the table's file. */
  isGuessed?: boolean;
  /** The size of its TOAST table, which the widths of pg_stats leave out; absent if empty. */
  toastBytes?: number;
  readonly columns: Map<string, ColumnFigures>;
}

/** The aggregates of pg_stats; never a value of the column. Null where unknown. */
export interface ColumnFigures {
  /** As pg_stats.n_distinct: a negative number is a fraction of the rows. */
  readonly distinct: number | null;
  readonly width: number | null;
  readonly nullFraction: number | null;
  readonly correlation: number | null;
  /** most_common_freqs, in descending order. */
  readonly frequencies?: readonly number[] | null;
}

/** The top-level statements of one database over a period. */
export interface Activity {
  readonly source: string;
  readonly statements: readonly StatementCounters[];
  /** The top-level statements of the server's other databases. */
  readonly otherDatabases: readonly StatementCounters[];
  /** The length of the period in seconds; null if the source does not say. */
  readonly seconds: number | null;
  /** An upper bound on the transactions in the period, from pg_stat_database; null if unknown. */
  readonly transactions: number | null;
  /** The share by which `transactions` may be off because backends report late. */
  readonly lag?: number;
  /** Undefined if the server's transaction IDs do not show them. */
  readonly writing?: WritingTransactions | undefined;
  /** The client connections at the time of the import; null if unknown. */
  readonly connections: number | null;
  /** Undefined if no source counts new sessions. */
  readonly sessions?: NewSessions | undefined;
  /** The busiest interval of a log; undefined without a log, or if its load is even. */
  readonly peak?: Peak | undefined;
  /** The calls by the OID of the role that made them; undefined for an export. */
  readonly callsByRole?: ReadonlyMap<string, number>;
  /** The seconds from the start of the last completed checkpoint to the end of the period. */
  readonly sinceCheckpoint?: number;
  /** Undefined for an export. */
  readonly conflicts?: Conflicts;
  /** Per second; undefined unless the tables' counters cover the same period. */
  readonly tables?: Tables | undefined;
}

/** The transactions of a period that wrote. */
export interface WritingTransactions {
  readonly transactions: number;
  /** The standard error as a share of `transactions`; 0 if the whole period was counted. */
  readonly error: number;
}

/** The sessions that clients opened. */
export interface NewSessions {
  readonly source: string;
  readonly count: number;
  /** What they were counted over: a multiple of the activity's period, seconds or transactions. */
  readonly over: number;
  readonly unit: 'periods' | 'seconds' | 'transactions';
  /** The number of sessions that were open at a time. */
  readonly open: number;
}

export interface Peak {
  readonly source: string;
  /** The length of the interval, and its rate of transactions as a multiple of the log's mean. */
  readonly seconds: number;
  readonly ratio: number;
}

/** How often the transactions of a period failed or waited. Null where the server does not say. */
export interface Conflicts {
  /** The transactions that ended in an error or with ROLLBACK, without the import's own. */
  readonly rollbacks: number | null;
  readonly deadlocks: number | null;
  /** The mean number of sessions that waited for a lock, over the snapshots of a sample. */
  readonly lockWaiters: number | null;
  /** The number of those snapshots. A mean below its inverse may have been seen as 0. */
  readonly snapshots: number;
}

/** One row of pg_stat_statements. Counters are totals over the period. */
export interface StatementCounters {
  readonly query: string;
  readonly calls: number;
  /** Milliseconds; null if the source has no such column, as for the following counters. */
  readonly time: number | null;
  /** The fastest call. */
  readonly minTime: number | null;
  /** The part of `time` spent reading and writing pages; null without track_io_timing. */
  readonly ioTime: number | null;
  /** How often it was planned, and the time that took; null without track_planning. */
  readonly plans: number | null;
  readonly planTime: number | null;
  readonly rows: number | null;
  /** Shared buffers hit and read, and those read. */
  readonly buffers: number | null;
  readonly reads: number | null;
  readonly walBytes: number | null;
  readonly fullPageImages: number | null;
  readonly walRecords: number | null;
  /** The calls in each interval of a sample; undefined without one. */
  readonly intervals?: readonly number[] | undefined;
  /** The part of a sample's counters that is kept from the fit. */
  readonly heldOut?: StatementCounters | undefined;
}

/** A table's name as `workload.statistics` spells it: unquoted, and without `public`. */
export function tableKey(schema: string | undefined, name: string): string {
  return schema === undefined || schema === 'public' ? name : `${schema}.${name}`;
}

/** The figures of a table, created empty if no source has named it yet. */
export function figuresOf({ tables }: ImportedWorkload, key: string): TableFigures {
  return tables.getOrInsert(key, { rows: null, columns: new Map() });
}
