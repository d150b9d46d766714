/**
 * A custom plan has one sample's values where the generic plan has parameters. To run it for other
 * values, each of its conditions is matched with the generic plan's on the same column.
 */

import { nodesOf, type PlanNode } from './plan.ts';
import { type Condition, columnsIn, conditionsOf } from './scans/conditions.ts';

/** Returns a function that puts the parameters back into a condition of `custom`. */
export function generaliser(
  generic: PlanNode,
  custom: PlanNode,
): (condition: Condition) => Condition {
  if (generic === custom) return (condition) => condition;
  const [general, sampled] = [valuesIn(generic), valuesIn(custom)];
  return (condition) => {
    if (!isValue(condition)) return condition;
    for (const key of keysOf(condition)) {
      const texts = general.get(key);
      if (texts === undefined) continue;
      if (texts.includes(condition.text)) return condition;
      const own = (sampled.get(key) ?? []).filter((text) => !texts.includes(text));
      const open = texts.filter((text) => !sampled.get(key)?.includes(text));
      const text = open[Math.max(0, own.indexOf(condition.text)) % open.length];
      return text === undefined ? condition : { ...condition, text };
    }
    return condition;
  };
}

/** Whether a column is compared with a value rather than with another row's column. */
function isValue({ operator, text }: Condition): boolean {
  return operator === '?' || columnsIn(text.replace(/'[^']*'|::[\w".]+/g, '')).length === 0;
}

/** From the most to the least exact: the planner numbers aliases of partitions and subqueries. */
function keysOf({ alias = '', column, operator }: Condition): string[] {
  const name = `${column} ${operator}`;
  return [`${alias}.${name}`, `${alias.replace(/_\d+$/, '')}_n.${name}`, name];
}

/** The different values that each column is compared with, in the order of the plan. */
function valuesIn(plan: PlanNode): Map<string, string[]> {
  const found = new Map<string, string[]>();
  const conditions = nodesOf(plan)
    .flatMap((node) => [node['Index Cond'], node.Filter])
    .flatMap((text) => conditionsOf(text));
  for (const condition of conditions.filter(isValue)) {
    for (const key of keysOf(condition)) {
      const texts = found.get(key) ?? [];
      if (!texts.includes(condition.text)) found.set(key, [...texts, condition.text]);
    }
  }
  return found;
}
