import { parseComparison } from '../../scenario/checks/expression.ts';
import type { Chart } from './spec.ts';

/** Returns a rule for each check that compares `metric` with a number. */
export function limitsOf(checks: readonly string[], metric: string): NonNullable<Chart['limits']> {
  return [...new Set(checks)].flatMap((text) => {
    const parsed = parseComparison(text);
    if (!parsed.ok) return [];
    const sides = [parsed.comparison.left, parsed.comparison.right];
    const bound = sides.find((side) => side.kind === 'number');
    const isAbout = sides.some((side) => side.kind === 'metric' && side.name === metric);
    return bound && isAbout ? [{ y: bound.value, text }] : [];
  });
}
