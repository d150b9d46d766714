/** Checks `workload.distribute` against the schema. */
import type { DataLayout } from '../../../sql/compile/shards/layout.ts';
import { schemaErrors, uniqueKeyError } from '../../../sql/compile/shards/schema-rules.ts';
import {
  type Distribution,
  distributionOf,
  pgbenchDistribution,
  REFERENCE,
} from '../../../sql/compile/shards/tables.ts';
import { type Catalog, tableName } from '../../../sql/compile/tables/catalog.ts';
import { columnFinder, tableFinder } from '../../../sql/compile/tables/names.ts';
import { TABLES } from '../../../sql/script/pgbench/tables.ts';
import type { Path } from '../../problem.ts';
import type { Context } from '../context.ts';

/** `catalog` is that of `workload.schema`; undefined if there is none or it is not planned yet. */
export function checkDistribution(context: Context, layout: DataLayout, catalog?: Catalog): void {
  if (context.file.workload.schema === undefined) checkPgbench(context, layout);
  else if (catalog !== undefined) checkSchema(context, layout, catalog);
}

function pathOf(table: string): Path {
  return ['workload', 'distribute', table];
}

function entriesOf({ file }: Context): [table: string, column: string][] {
  return Object.entries(file.workload.distribute ?? {});
}

function reportTable({ findings }: Context, table: string, known: readonly string[]): void {
  const why = `ERROR:  relation "${table}" does not exist\nThe tables are ${known.join(', ')}`;
  findings.problem(pathOf(table), why, { atKey: true });
}

function reportColumn(
  { findings }: Context,
  table: string,
  column: string,
  columns: readonly { readonly name: string }[],
): void {
  const known = columns.map(({ name }) => name).join(', ');
  const error = `ERROR:  column "${column}" of relation "${table}" does not exist`;
  findings.problem(pathOf(table), `${error}\nWrite ${REFERENCE} or one of ${known}`);
}

function checkPgbench(context: Context, layout: DataLayout): void {
  const distribution = pgbenchDistribution(layout);
  const names = TABLES.map(({ relation }) => relation.name);
  for (const [name, column] of entriesOf(context)) {
    const table = TABLES[names.indexOf(name)];
    if (table === undefined) reportTable(context, name, names);
    else if (!distribution.has(name)) reportColumn(context, name, column, table.columns);
    else if (layout.rules === 'citus' && ![REFERENCE, table.key ?? column].includes(column)) {
      context.findings.problem(pathOf(name), `${uniqueKeyError(name)}\nUse ${table.key}`);
    }
  }
}

function checkSchema(context: Context, layout: DataLayout, catalog: Catalog): void {
  const { findings } = context;
  const find = tableFinder(catalog);
  const roots = catalog.tables.filter(({ parent }) => parent === null).map(tableName);
  const written = new Map<string, string>();
  const before = findings.problems.length;
  for (const [name, column] of entriesOf(context)) {
    const [table] = find(name);
    if (table === undefined) reportTable(context, name, roots);
    else if (table.parent !== null) {
      const why = `is a partition; distribute its parent ${tableName(table.parent)} instead`;
      findings.problem(pathOf(name), why, { atKey: true });
    } else if (column !== REFERENCE && columnFinder(table)(column).length === 0) {
      reportColumn(context, name, column, table.columns);
    } else written.set(tableName(table), name);
  }
  if (layout.rules !== 'citus' || findings.problems.length > before) return;
  checkConstraints(context, catalog, distributionOf(catalog, layout), written);
}

/** Reports an error at the table's entry, since distributing the table is what fails in Citus. */
function checkConstraints(
  { findings }: Context,
  catalog: Catalog,
  distribution: Distribution,
  written: ReadonlyMap<string, string>,
): void {
  for (const { table, constraint, message } of schemaErrors(catalog, distribution)) {
    const key = written.get(table);
    const why = `${message}\nChange ${constraint} or the distribution of ${table}`;
    if (key === undefined) findings.problem(['workload', 'distribute'], why, { atKey: true });
    else findings.problem(pathOf(key), why);
  }
}
