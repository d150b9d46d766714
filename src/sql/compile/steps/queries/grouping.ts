/** GROUP BY, and the rule that every other column is inside an aggregate. */
import type { Waits } from '../../../../postgres/rows/row-session.ts';
import type { Node } from '../../../parse/tree.ts';
import { refuseSeries } from '../expressions/conditionals.ts';
import { errorAt } from '../expressions/errors.ts';
import {
  type Expression,
  evaluateAll,
  type Frame,
  findRole,
  isSameExpression,
  withRow,
} from '../expressions/expression.ts';
import { identifyValues } from '../expressions/ordering.ts';
import type { Aggregate, Scope, Source, Stream, Target } from '../expressions/scope.ts';
import { collect } from '../expressions/streams.ts';
import { requireComputable } from '../expressions/types.ts';
import { compileKey } from './targets.ts';

export function compileGroupKeys(
  nodes: readonly Node[],
  targets: readonly Target[],
  scope: Scope,
): Expression[] {
  return nodes.map((node) => {
    const key = compileKey(node, targets, { ...scope, clause: 'GROUP BY' });
    const aggregate = findRole(key, 'aggregate');
    if (aggregate)
      throw errorAt(aggregate.location, '42803', 'aggregate functions are not allowed in GROUP BY');
    refuseSeries([key], 'GROUP BY');
    requireComputable(key.type);
    return key;
  });
}

function isGroupedByPrimaryKey({ table, slot }: Source, keys: readonly Expression[]): boolean {
  const primary = table?.shape.indexes.find(({ kind }) => kind === 'primary key');
  const isKey = (position: number): boolean =>
    keys.some(({ column }) => column?.slot === slot && column.position === position);
  return primary?.columns.every(isKey) ?? false;
}

export function checkGrouped(
  expression: Expression,
  keys: readonly Expression[],
  scope: Scope,
  isInSubquery = false,
): void {
  const { role, column, operands, location } = expression;
  if (role === 'aggregate' || keys.some((key) => isSameExpression(key, expression))) return;
  for (const operand of operands) checkGrouped(operand, keys, scope, role === 'subquery');
  const source = scope.sources.find(({ slot }) => slot === column?.slot);
  if (!column || !source || isGroupedByPrimaryKey(source, keys)) return;
  const rule = 'must appear in the GROUP BY clause or be used in an aggregate function';
  throw errorAt(
    location,
    '42803',
    isInSubquery
      ? `subquery uses ungrouped column "${column.label}" from outer query`
      : `column "${column.label}" ${rule}`,
  );
}

/** Returns the first frame of each group, with the values of the aggregates in their slots. */
export function* groupFrames(
  next: Stream<Frame>,
  keys: readonly Expression[],
  aggregates: readonly Aggregate[],
  outer: Frame,
): Waits<Frame[]> {
  const groups = new Map<string, Frame[]>(keys.length === 0 ? [[identifyValues([], []), []]] : []);
  for (const frame of yield* collect(next)) {
    const identity = identifyValues(yield* evaluateAll(keys, frame), keys);
    groups.getOrInsert(identity, []).push(frame);
  }
  const results: Frame[] = [];
  for (const group of groups.values()) {
    let frame = group[0] ?? outer;
    for (const { slot, compute } of aggregates)
      frame = withRow(frame, slot, { values: [yield* compute(group)] });
    results.push(frame);
  }
  return results;
}
