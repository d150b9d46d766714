/** Reads row counts and the aggregates of pg_stats. Columns that hold values are never selected. */

import { counted, formatBytes } from '../../kernel/format.ts';
import type { Draft } from '../draft.ts';
import { listOf } from '../notes.ts';
import { type ColumnFigures, figuresOf, tableKey } from '../workload.ts';
import type { Connection } from './connection.ts';
import { USER_RELATION } from './schema-queries.ts';

/** The live-tuple counter is more recent than reltuples, but starts at 0 after a reset. */
const TABLES = `
  SELECT nspname AS schema, relname AS name, relkind = 'p' AS is_partitioned,
    CASE WHEN pg_stat_get_live_tuples(c.oid) >= reltuples AND pg_stat_get_live_tuples(c.oid) > 0
        THEN pg_stat_get_live_tuples(c.oid)
      WHEN reltuples > 0 THEN reltuples
      WHEN pg_relation_size(c.oid) = 0 THEN 0 END::float8 AS rows,
    pg_total_relation_size(c.oid)::float8 AS bytes,
    pg_relation_size(nullif(reltoastrelid, 0))::float8 AS toast,
    has_schema_privilege(n.oid, 'USAGE') AND has_any_column_privilege(c.oid, 'SELECT')
      AS is_readable
  FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
  WHERE relkind IN ('r', 'p', 'm') AND ${USER_RELATION} ORDER BY 1, 2`;

const COLUMNS = `
  SELECT schemaname AS schema, tablename AS name, attname AS column, n_distinct AS distinct,
    avg_width AS width, null_frac AS "nullFraction", correlation,
    most_common_freqs AS frequencies
  FROM pg_stats WHERE schemaname !~ '^pg_' AND schemaname <> 'information_schema'
  ORDER BY inherited DESC`;

/** Missing statistics of a smaller table hardly matter. */
const SMALL_TABLE_ROWS = 1000;

interface TableRow {
  schema: string;
  name: string;
  is_partitioned: boolean;
  rows: number | null;
  bytes: number | null;
  toast: number | null;
  is_readable: boolean;
}

export async function readStatistics(server: Connection, draft: Draft): Promise<void> {
  const { workload, notes } = draft;
  const tables = await server.query<TableRow>(TABLES);
  if (tables.length === 0) return;
  const columns = await server.query<ColumnFigures & Record<'schema' | 'name' | 'column', string>>(
    COLUMNS,
  );
  for (const { schema, name, column, ...figures } of columns) {
    figuresOf(workload, tableKey(schema, name)).columns.set(column, figures);
  }
  const unreadable: string[] = [];
  const unanalyzed: string[] = [];
  for (const { schema, name, rows, toast, is_partitioned, is_readable } of tables) {
    const key = tableKey(schema, name);
    const figures = figuresOf(workload, key);
    if (is_partitioned) continue;
    if (toast) figures.toastBytes = toast;
    if (rows !== null) figures.rows = Math.round(rows);
    if (rows === 0 || figures.columns.size > 0) continue;
    if (!is_readable) unreadable.push(key);
    else if (rows === null || rows >= SMALL_TABLE_ROWS) unanalyzed.push(key);
  }
  const total = tables.reduce((sum, { bytes }) => sum + (bytes ?? 0), 0);
  const size = `${formatBytes(total)} with indexes`;
  notes.mapped(server.label, `row counts of ${counted(tables.length, 'table')} (${size})`);
  const effect = 'so column widths and distinct counts are guessed';
  if (unreadable.length > 0) {
    const fix = 'GRANT SELECT on them (or pg_read_all_data) to this role';
    notes.warning(server.label, `pg_stats hides ${listOf(unreadable)}, ${effect}; ${fix}`);
  }
  if (unanalyzed.length > 0) {
    notes.warning(server.label, `no statistics on ${listOf(unanalyzed)}, ${effect}; run ANALYZE`);
  }
}
