/**
 * A plan's row estimates are for a value of the mean size. Where a parameter meets a skewed column,
 * each execution corrects them for the value that it has drawn.
 */
import type { Expression } from '../../script/pgbench/expression.ts';
import type { Environment } from '../../script/pgbench/functions.ts';
import { parameterIn } from '../parameters.ts';
import type { IndexColumn } from '../tables/planned-tables.ts';
import type { Condition } from './conditions.ts';

/** Compiles the ratio of an execution's rows to the estimate. Returns null if it is always 1. */
export function relativeSizeOf(
  columns: readonly IndexColumn[],
  conditions: readonly Condition[],
  parameters: readonly Expression[],
): ((environment: Environment) => number) | null {
  const ratios = columns.flatMap(({ name, shares }) => {
    const equal = conditions.find(({ column, operator }) => column === name && operator === '=');
    const parameter = equal && parameterIn(equal.text, parameters);
    if (shares === undefined || parameter?.draw?.source.kind !== 'uniform') return [];
    const { chances, widening = 1 } = parameter.draw;
    const mean = shares.meanShare(chances, widening);
    if (mean === 0) return [];
    return (at: Environment) =>
      Math.min(1, shares.shareOf(Number(parameter.value(at))) * widening) / mean;
  });
  if (ratios.length === 0) return null;
  return (environment) => ratios.reduce((product, ratio) => product * ratio(environment), 1);
}
