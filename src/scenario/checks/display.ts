/** Formats the values of metrics and of checks with their units. */
import {
  formatBytes,
  formatCount,
  formatSeconds,
  formatShare,
  rounded,
} from '../../kernel/format.ts';
import { acceptedName, unitOfName } from '../../measure/catalog.ts';
import type { ComparisonResult } from '../../measure/result.ts';
import { dimensionOf } from './dimensions.ts';
import { type Expression, parseComparison, parseExpression, splitReference } from './expression.ts';

/** The display unit of a metric. Values are in SI base units. */
export type Unit =
  'seconds' | 'bytes' | 'bytes per second' | 'per second' | 'fraction' | 'dollars' | 'count';

/** By the exponents of seconds, bytes and dollars. */
const QUOTIENTS: Readonly<Record<string, Unit>> = {
  '1,0,0': 'seconds',
  '0,1,0': 'bytes',
  '-1,1,0': 'bytes per second',
  '-1,0,0': 'per second',
  '0,0,1': 'dollars',
};

/** Searching the catalog is slow, and a table asks once per cell. */
const UNITS = new Map<string, Unit>();

/** Returns the unit of a metric, of one that is named without its suffix, or of an expression. */
export function unitOf(metric: string): Unit {
  return UNITS.getOrInsertComputed(metric, () => declaredUnit(metric));
}

function declaredUnit(metric: string): Unit {
  const parsed = parseExpression(metric);
  if (parsed.ok && parsed.expression.kind !== 'metric') return unitOfExpression(parsed.expression);
  const declared = acceptedName(metric) ?? acceptedName(`${metric}.mean`);
  const unit = declared ? unitOfName(metric, declared) : 'count';
  return unit === 'bytes/s' ? 'bytes per second' : unit === '1/s' ? 'per second' : unit;
}

/** Returns the unit of an expression. A product of two metrics is a plain count. */
export function unitOfExpression(expression: Expression): Unit {
  switch (expression.kind) {
    case 'number':
      return 'count';
    case 'metric':
      return unitOf(splitReference(expression.name).metric);
    case 'negated':
      return unitOfExpression(expression.of);
    case 'arithmetic':
      return unitOfArithmetic(expression);
  }
}

function unitOfArithmetic(expression: Extract<Expression, { kind: 'arithmetic' }>): Unit {
  const left = unitOfExpression(expression.left);
  const right = unitOfExpression(expression.right);
  switch (expression.operator) {
    case '+':
    case '-':
      return left === 'count' ? right : left;
    case '*':
      return isNumber(expression.left) ? right : isNumber(expression.right) ? left : 'count';
    case '/':
      if (left === 'fraction' && dimensionOf(expression.right) === null) return left;
      return QUOTIENTS[String(dimensionOf(expression))] ?? 'count';
  }
}

/** Whether the expression contains no metric. */
export function isNumber(expression: Expression): boolean {
  switch (expression.kind) {
    case 'number':
      return true;
    case 'metric':
      return false;
    case 'negated':
      return isNumber(expression.of);
    case 'arithmetic':
      return isNumber(expression.left) && isNumber(expression.right);
  }
}

/** Formats a value as `41.2 ms`, `1,204/s` or `96 %`, or as a dash if there were no samples. */
export function formatValue(value: number | null | undefined, unit: Unit): string {
  if (value === null || value === undefined) return '-';
  if (!Number.isFinite(value)) return String(value);
  switch (unit) {
    case 'seconds':
      return formatSeconds(value);
    case 'bytes':
      return formatBytes(value);
    case 'bytes per second':
      return `${formatBytes(value)}/s`;
    case 'per second':
      return `${formatCount(value)}/s`;
    case 'fraction':
      return formatShare(value);
    case 'dollars':
      return `$${formatCount(value)}`;
    case 'count':
      return formatCount(value);
  }
}

/** Describes the observed value (`observed 61.2 s`), and the bound if it is also a metric. */
export function sides({ text, left, right, reason, counting }: ComparisonResult): string {
  if (reason) return reason;
  if (left === null || right === null) return 'no samples were recorded';
  const parsed = parseComparison(text);
  if (!parsed.ok) return `observed ${left} vs. ${right}`;
  const { comparison } = parsed;
  const own = unitOfExpression(comparison.left);
  const unit = own === 'count' ? unitOfExpression(comparison.right) : own;
  const observed = distinct(left, right, unit);
  if (isNumber(comparison.right)) return `observed ${observed}${counting ? ` ${counting}` : ''}`;
  return `observed ${observed} vs. ${distinct(right, left, unit)}`;
}

/** Formats a value, with more digits if rounding would make it look equal to `other`. */
function distinct(value: number, other: number, unit: Unit): string {
  const short = formatValue(value, unit);
  const plain = (text: string) => text.replace(/\.0+(?!\d)/, '');
  if (value === other || plain(short) !== plain(formatValue(other, unit))) return short;
  if (unit === 'bytes') return `${roundApart(value, other)} B`;
  if (unit === 'fraction')
    return formatShare(value, (percent) => String(roundApart(percent, 100 * other)));
  if (unit !== 'seconds') return `${roundApart(value, other)}${unit === 'per second' ? '/s' : ''}`;
  return value < 1 ? `${roundApart(1e3 * value, 1e3 * other)} ms` : `${roundApart(value, other)} s`;
}

/** Rounds a value to the fewest decimals with which it differs from `other`. */
function roundApart(value: number, other: number): number {
  for (let decimals = 1; decimals <= 12; decimals++) {
    const isApart = rounded(value, decimals) !== rounded(other, decimals);
    const isPrecise = Math.abs(value) * Number(`1e${decimals}`) >= 100;
    if (isApart && isPrecise) return rounded(value, decimals);
  }
  return value;
}
