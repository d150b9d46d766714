/**
 * Which rows the filter of a sequential scan lets through (execScan.c), where a statement changes
 * or locks them. Postgres reads a table of a few pages whole, whatever indexes it has; which rows
 * it finds does not depend on that, and so it is asked of the index that has the compared columns
 * in front. Where no index tells, the values of a column that is compared for equality, or with a
 * list, have their rows in turn, all over the table. Left out: other comparisons of columns that no
 * index begins with. Of those as many rows as the planner expects are taken, whatever the value.
 */
import type { Expression } from '../sql/expression.ts';
import type { Environment } from '../sql/functions.ts';
import type { Dealt, IndexedRows } from '../sql/template.ts';
import { type Condition, elementsOf, NO_COLUMNS, type Operand, operandOf } from './conditions.ts';
import type { Scanned } from './entries.ts';
import { reachesOf } from './reaches.ts';
import type { PlannedIndex, PlannedTable } from './world.ts';

/** Operators that tell which rows: of one value, or of each of a list. */
export const EQUAL = ['=', '= ANY'];
const RANGES = ['<', '<=', '>', '>='];

/** Null: no index tells. */
export function filteredRows(
  table: PlannedTable,
  conditions: readonly Condition[],
  parameters: readonly Expression[],
  scanned: Pick<Scanned, 'estimate' | 'bounded'>,
): IndexedRows | null {
  const compared = (operators: readonly string[]) =>
    conditions.filter(({ operator }) => operators.includes(operator)).map(({ column }) => column);
  const index = bestIndex(table, compared(EQUAL)) ?? bestIndex(table, compared(RANGES));
  if (index === null) return null;
  const isOwn = ({ column }: Condition) => index.columns.some(({ name }) => name === column);
  const own = conditions.filter(isOwn);
  const { rows, before } = table;
  const reach = reachesOf(index, own, parameters, { rows, before, ...scanned });
  const most = Math.max(1, Math.round(scanned.estimate));
  const limit = own.length === conditions.length ? null : most;
  return { index: index.number, scan: 'index', reach, limit };
}

/** The rows of a column's value, or of each in a list; null: none is known that must be equal. */
export function dealtRows(
  table: PlannedTable,
  conditions: readonly Condition[],
  parameters: readonly Expression[],
  columns = NO_COLUMNS,
): ((environment: Environment) => Dealt) | null {
  const [equal] = EQUAL.flatMap((operator) =>
    conditions.filter((each) => each.operator === operator && table.column(each.column)),
  );
  if (equal === undefined) return null;
  const texts = equal.operator === '=' ? [equal.text] : elementsOf(equal.text);
  if (texts === null) return null;
  const values = table.distinct(equal.column);
  const operands = texts.map((text) =>
    table.constants.placed(operandOf(text, parameters, columns), { ...equal, text }, values),
  );
  return (environment) => {
    const from = operands.map((operand) => placeOf(operand, values, environment));
    return { values, from: [...new Set(from)] };
  };
}

function placeOf(operand: Operand, distinct: number, environment: Environment): number {
  if (operand.kind === 'opaque') {
    return Math.floor(operand.place(environment) * distinct) / distinct;
  }
  const value = Math.floor(Number(operand.expression.value(environment) ?? 1)) - 1;
  return Number.isFinite(value) ? (((value % distinct) + distinct) % distinct) / distinct : 0;
}

/** The one that has most of the columns in front. */
export function bestIndex(
  { indexes }: PlannedTable,
  columns: readonly string[],
): PlannedIndex | null {
  const matched = ({ columns: own }: PlannedIndex) => {
    const first = own.findIndex(({ name }) => name === null || !columns.includes(name));
    return first < 0 ? own.length : first;
  };
  const best = [...indexes].sort((a, b) => matched(b) - matched(a) || a.number - b.number)[0];
  return best !== undefined && matched(best) > 0 ? best : null;
}
