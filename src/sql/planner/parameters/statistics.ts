/** Statistics that the planner needs to see drawn values as the simulator does. */
import { quoted } from '../../compile/tables/statistics.ts';
import { type Contents, clockOf, countOf, factsOf } from './draws.ts';
import type { Comparison } from './uses.ts';
import { nthValue, type SqlType } from './values.ts';

/** default_statistics_target. */
const HISTOGRAM_PARTS = 100;

/** Returns commands for the columns that are compared with parameters. */
export function statisticsFor(
  comparisons: readonly Comparison[],
  contents: Contents,
  types: ReadonlyMap<string, SqlType>,
): string[] {
  const commands = comparisons.flatMap((each) => {
    if (isGuessedNull(each, contents)) return [mostlyNull(each)];
    if (!each.hasParameter || each.source.table.kind !== 'r') return [];
    if (each.role === 'equal') return expressionCounts(each, contents);
    const isRange = each.role === 'lower' || each.role === 'upper';
    return isRange ? histogram(each, contents, types.get(each.column.type)!) : [];
  });
  return [...new Set(commands)];
}

/** The share of nulls in a column like `deleted_at`; the planner would assume 0.5%. */
export const NULL_SHARE = 0.9;

/** Whether a column is tested with IS NULL and its share of nulls is unknown. */
export function isGuessedNull({ role, source, column }: Comparison, contents: Contents): boolean {
  if (role !== 'null' || column.notNull || source.table.kind !== 'r') return false;
  return (factsOf(contents, source.table)?.columns[column.name]?.nullFraction ?? null) === null;
}

function mostlyNull({ source: { table }, column }: Comparison): string {
  const own = `'attname', ${text(column.name)}, 'null_frac', ${NULL_SHARE}::real`;
  return restore(table.schema, table.name, own);
}

/** Without a histogram the planner takes any range for a third of the table. */
function histogram(met: Comparison, contents: Contents, type: SqlType): string[] {
  const count = countOf(contents, met);
  const isOrdered = ['N', 'D', 'S'].includes(type.category) || type.name === 'uuid';
  if (!isOrdered || count <= HISTOGRAM_PARTS) return [];
  const clock = clockOf(contents, met);
  const bounds = Array.from({ length: HISTOGRAM_PARTS + 1 }, (_, i) => {
    const values = type.category === 'D' ? count : count - 1;
    return JSON.stringify(nthValue(type, 1 + Math.floor((values * i) / HISTOGRAM_PARTS), clock));
  });
  const { schema, name } = met.source.table;
  const own = `'attname', ${text(met.column.name)}, 'histogram_bounds', ${text(`{${bounds}}`)}`;
  return [restore(schema, name, own)];
}

/** An index on `lower(email)` has as many values as the column; the planner would assume 200. */
function expressionCounts(met: Comparison, contents: Contents): string[] {
  const { schema, indexes } = met.source.table;
  return indexes.flatMap(({ name, columns, definition }) => {
    const place = columns.indexOf(0);
    const folded = /\b(?:lower|upper)\(\(?"?([^")]+)/.exec(definition)?.[1];
    if (place < 0 || folded !== met.column.name) return [];
    const own = `'attnum', ${place + 1}::smallint, 'n_distinct', ${countOf(contents, met)}::real`;
    return [restore(schema, name, own)];
  });
}

function restore(schema: string, relation: string, pairs: string): string {
  const of = `'schemaname', ${text(schema)}, 'relname', ${text(relation)}, 'inherited', false`;
  return `SELECT pg_restore_attribute_stats(${of}, ${pairs})`;
}

function text(value: string): string {
  return `${quoted(value)}::text`;
}
