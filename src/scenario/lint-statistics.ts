/** Tables' contents that nobody has told, and that plans depend on. */
import { type CatalogTable, tableName } from '../workload/planner/catalog.ts';
import type { PlanAnswer } from '../workload/planner/request.ts';
import { DEFAULT_DISTINCT, knownDistinct } from '../workload/planner/tables.ts';
import { tupleBytes } from '../workload/planner/widths.ts';
import type { Scenario } from './model.ts';
import type { Finding } from './problem.ts';
import { explainedStatements } from './resolve/plans.ts';

/**
 * A column that refers to another table has about as many values as that has rows, which ANALYZE
 * would find out. Without statistics the planner takes 200 (selfuncs.c: DEFAULT_NUM_DISTINCT): of
 * five million orders 25,000 for each customer, and it plans accordingly.
 */
export function unknownReferences(scenario: Scenario): Finding[] {
  const { plans } = scenario.workload;
  if (plans === null) return [];
  const conditions = explainedStatements(scenario).map(({ sql }) => /\b(WHERE|ON)\b.*/is.exec(sql));
  const isLookedFor = (column: string) =>
    conditions.some((found) => found?.[0].match(/[\w$]+/g)?.includes(column));
  return plans.catalog.tables.flatMap((table) => {
    const facts = plans.facts[tableName(table)];
    const unknown = referencesOf(table, plans).filter(({ column, rows }) => {
      const isUnknown = facts !== undefined && knownDistinct(table, column, facts) === null;
      return isUnknown && Math.min(rows, facts.rows) > DEFAULT_DISTINCT && isLookedFor(column.name);
    });
    return unknown.map(({ column, to, rows }) => ({
      path: ['workload', 'statistics', tableName(table)],
      why:
        `gives no distinct count for ${column.name}, which references ${to}, so Postgres ` +
        `assumes ${DEFAULT_DISTINCT}; add columns: {${column.name}: {distinct: ${rows}}}`,
      atKey: true,
    }));
  });
}

/** heaptoast.h: TOAST_TUPLE_THRESHOLD. */
const WIDEST_ROW = 2032;
/** What is left in the row of a value that was moved out (TOAST_POINTER_SIZE). */
const POINTER = 18;

/**
 * Rows that Postgres would take apart stay whole here. PostgreSQL 15.18 wrote 230 bytes of WAL for
 * an UPDATE of a counter beside a text of 6 kB, and kept 135 such rows on a page.
 */
export function wideRows({ workload: { plans } }: Scenario): Finding[] {
  return (plans?.catalog.tables ?? []).flatMap((table) => {
    const name = tableName(table);
    const facts = plans?.facts[name];
    const bytes = facts === undefined ? 0 : tupleBytes(table, facts);
    const widths = table.columns.filter(({ length }) => length < 0).map((column) => column.name);
    const widthOf = (column: string) => facts?.columns[column]?.width ?? 0;
    const [widest] = widths.sort((a, b) => widthOf(b) - widthOf(a));
    if (bytes <= WIDEST_ROW || widest === undefined) return [];
    const why =
      `has rows of ${bytes} bytes. Postgres moves values out of rows wider than ${WIDEST_ROW} ` +
      '(TOAST), but the model keeps them inline and rewrites them on every UPDATE. If most ' +
      `updates leave them unchanged, set columns: {${widest}: {width: ${POINTER}}}, as ` +
      'pg_stats.avg_width would show';
    return [{ path: ['workload', 'statistics', name], why, atKey: true }];
  });
}

function referencesOf({ references, columns }: CatalogTable, { facts }: PlanAnswer) {
  return references.flatMap(({ table, columns: own }) => {
    const column = columns[own[0]! - 1];
    const to = tableName(table);
    return column === undefined || own.length > 1
      ? []
      : [{ column, to, rows: facts[to]?.rows ?? 0 }];
  });
}
