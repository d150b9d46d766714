/** What sources say about the database and its load, before it becomes a `workload` section. */

export interface ImportedWorkload {
  /** DDL without data or credentials, in the order in which it is to run. */
  readonly schemas: { readonly source: string; readonly sql: string }[];
  /** By table name as `workload.statistics` spells it. */
  readonly tables: Map<string, TableFigures>;
  activity: Activity | null;
}

export interface TableFigures {
  rows: number | null;
  readonly columns: Map<string, ColumnFigures>;
}

/** The aggregates of pg_stats; never a value of the column. */
export interface ColumnFigures {
  /** As pg_stats.n_distinct: a negative number is a fraction of the rows. */
  readonly distinct: number | null;
  readonly width: number | null;
  readonly nullFraction: number | null;
  readonly correlation: number | null;
}

/** The top-level statements of one database over a period. */
export interface Activity {
  readonly source: string;
  readonly statements: readonly StatementCounters[];
  /** The length of the period in seconds; null if the source does not say. */
  readonly seconds: number | null;
}

/** One row of pg_stat_statements. Counters are totals over the period. */
export interface StatementCounters {
  readonly query: string;
  readonly calls: number;
  /** Milliseconds; null if the source has no such column, as for the following counters. */
  readonly time: number | null;
  readonly rows: number | null;
  /** Shared buffers hit and read. */
  readonly buffers: number | null;
  readonly walBytes: number | null;
}
