/**
 * Non-numeric constants (`name = 'alice'`). The row that has such a value is unknown, but different
 * constants must select different rows, even in a table of two. So the constants compared with a
 * column are numbered and assigned to its values in turn.
 */

import { nodesOf, type PlanNode } from './plan.ts';
import { type Condition, conditionsOfNode, elementsOf, type Operand } from './scans/conditions.ts';

const CONSTANT = /^'((?:[^']|'')*)'(?:::[\w\s]+(?:\(\d+\))?)?$/;

/** Numbers the constants of each column, in text order. */
export class Constants {
  private readonly columns = new Map<string, readonly string[]>();

  constructor(plans: readonly PlanNode[]) {
    const found = new Map<string, Set<string>>();
    for (const condition of plans.flatMap(nodesOf).flatMap(conditionsOfNode)) {
      const known = found.get(condition.column) ?? new Set();
      for (const constant of constantsIn(condition)) known.add(constant);
      found.set(condition.column, known);
    }
    for (const [column, texts] of found) this.columns.set(column, [...texts].sort());
  }

  /** Gives a constant operand its position among the column's `distinct` values. */
  placed(operand: Operand, { column, text }: Condition, distinct: number): Operand {
    if (operand.kind === 'number') return operand;
    const constant = CONSTANT.exec(text)?.[1];
    const number = constant === undefined ? -1 : this.columns.get(column)?.indexOf(constant);
    if (number === undefined || number < 0) return operand;
    const count = Math.max(1, distinct);
    const place = ((number % count) + 0.5) / count;
    return { kind: 'opaque', place: () => place };
  }
}

/** The constants of a plan without comparisons. */
export const NO_CONSTANTS = new Constants([]);

function constantsIn({ operator, text }: Condition): string[] {
  const texts = operator === '=' ? [text] : operator === '= ANY' ? (elementsOf(text) ?? []) : [];
  return texts.flatMap((each) => CONSTANT.exec(each)?.[1] ?? []);
}
