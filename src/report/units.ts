import { acceptedName, unitOfName } from '../measure/catalog.ts';
import { type Expression, splitReference } from '../scenario/checks/expression.ts';

/** The display unit of a metric. Values are in SI base units. */
export type Unit =
  | 'seconds'
  | 'bytes'
  | 'bytes per second'
  | 'per second'
  | 'fraction'
  | 'dollars'
  | 'count';

/** Searching the catalog is slow, and a table asks once per cell. */
const UNITS = new Map<string, Unit>();

/** Returns the unit of a metric, or of a distribution or gauge that is named without a suffix. */
export function unitOf(metric: string): Unit {
  if (!UNITS.has(metric)) UNITS.set(metric, declaredUnit(metric));
  return UNITS.get(metric)!;
}

function declaredUnit(metric: string): Unit {
  const declared = acceptedName(metric) ?? acceptedName(`${metric}.mean`);
  const unit = declared ? unitOfName(metric, declared) : 'count';
  return unit === 'bytes/s' ? 'bytes per second' : unit === '1/s' ? 'per second' : unit;
}

/** Returns the unit of an expression. A ratio or product of two metrics is a plain count. */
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
      return isNumber(expression.right) ? left : 'count';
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
      return `${formatNumber(value * 100)} %`;
    case 'dollars':
      return `$${formatCount(value)}`;
    case 'count':
      return formatCount(value);
  }
}

/** Formats a duration with three significant digits, in the largest unit that fits. */
export function formatSeconds(seconds: number): string {
  const size = Math.abs(seconds);
  if (size === 0) return '0 s';
  if (size < 0.9995e-6) return `${formatNumber(seconds * 1e9)} ns`;
  if (size < 0.9995e-3) return `${formatNumber(seconds * 1e6)} µs`;
  if (size < 0.9995) return `${formatNumber(seconds * 1e3)} ms`;
  if (size < 119.5) return `${formatNumber(seconds)} s`;
  const sign = seconds < 0 ? '-' : '';
  const whole = Math.round(size);
  if (whole < 7200) return `${sign}${pair(Math.floor(whole / 60), 'min', whole % 60, 's')}`;
  const minutes = Math.round(size / 60);
  if (minutes < 2880) return `${sign}${pair(Math.floor(minutes / 60), 'h', minutes % 60, 'min')}`;
  return `${sign}${formatNumber(size / 86_400)} days`;
}

/** Bytes in Postgres's units: 1 kB is 1024 bytes. */
export function formatBytes(bytes: number): string {
  const units = ['B', 'kB', 'MB', 'GB', 'TB', 'PB'];
  let value = bytes;
  let index = 0;
  while (Math.abs(value) >= 1023.5 && index < units.length - 1) {
    value /= 1024;
    index++;
  }
  return `${formatNumber(value)} ${units[index]}`;
}

/** `12`, `1,204`, `12.4 M`; with a fraction where it matters. */
export function formatCount(value: number): string {
  if (Math.abs(value) >= 1e10) return `${formatNumber(value / 1e9)} B`;
  if (Math.abs(value) >= 1e7) return `${formatNumber(value / 1e6)} M`;
  return formatNumber(value);
}

/** Formats with at least three significant digits and thousands separators. */
export function formatNumber(value: number): string {
  const size = Math.abs(value);
  if (size === 0) return '0';
  if (size < 0.9995) return String(Number(value.toPrecision(3)));
  const decimals = size >= 99.95 ? 0 : size >= 9.995 ? 1 : 2;
  const text = value.toFixed(Number.isInteger(value) ? 0 : decimals);
  const [whole, fraction] = text.split('.');
  const grouped = whole!.replace(/\B(?=(\d{3})+$)/g, ',');
  return fraction ? `${grouped}.${fraction}` : grouped;
}

function pair(large: number, largeUnit: string, small: number, smallUnit: string): string {
  return small === 0 ? `${large} ${largeUnit}` : `${large} ${largeUnit} ${small} ${smallUnit}`;
}
