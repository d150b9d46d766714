/**
 * The values and operators of pgbench's expressions (pgbench.c: evalStandardFunc): 64-bit integers,
 * doubles, booleans and null. An integer is a bigint and a double is a number, so a value carries
 * its type. Undefined stands for a pgbench error (overflow, division by zero, a boolean used as a
 * number).
 */
export type Value = bigint | number | boolean | null | undefined;

const LEAST = -(1n << 63n);
const MOST = (1n << 63n) - 1n;

/** Returns the integer, or undefined if it overflows 64 bits. */
export function integer(value: bigint): Value {
  return value < LEAST || value > MOST ? undefined : value;
}

/** coerceToInt: rounds doubles, with ties to even. */
export function toInteger(value: Value): Value {
  if (typeof value === 'bigint') return value;
  if (typeof value !== 'number' || !Number.isFinite(value)) return undefined;
  return integer(BigInt(roundToEven(value)));
}

function roundToEven(value: number): number {
  const below = Math.floor(value);
  const rest = value - below;
  if (rest !== 0.5) return rest < 0.5 ? below : below + 1;
  return below % 2 === 0 ? below : below + 1;
}

/** coerceToDouble. */
export function toDouble(value: Value): number | undefined {
  if (typeof value === 'number') return value;
  return typeof value === 'bigint' ? Number(value) : undefined;
}

/** The truth value for `\if` (valueTruth): false for null and zero, true for other numbers. */
export function isTrue(value: Value): boolean {
  return typeof value === 'boolean' ? value : value != null && Number(value) !== 0;
}

export type Operator =
  | '+'
  | '-'
  | '*'
  | '/'
  | '%'
  | '='
  | '<>'
  | '<'
  | '<='
  | '>'
  | '>='
  | '&'
  | '|'
  | '#'
  | '<<'
  | '>>';

/** Applies a binary operator. Returns null if either operand is null. */
export function operate(operator: Operator, left: Value, right: Value): Value {
  if (left === undefined || right === undefined) return undefined;
  if (left === null || right === null) return null;
  if (typeof left === 'boolean' || typeof right === 'boolean') return undefined;
  const isDouble = typeof left === 'number' || typeof right === 'number';
  if (isDouble && !INTEGERS_ONLY.has(operator))
    return onDoubles(operator, Number(left), Number(right));
  const a = toInteger(left);
  const b = toInteger(right);
  return typeof a === 'bigint' && typeof b === 'bigint' ? onIntegers(operator, a, b) : undefined;
}

const INTEGERS_ONLY = new Set<Operator>(['%', '&', '|', '#', '<<', '>>']);

function onDoubles(operator: Operator, a: number, b: number): Value {
  switch (operator) {
    case '+':
      return a + b;
    case '-':
      return a - b;
    case '*':
      return a * b;
    case '/':
      return a / b;
    default:
      return compare(operator, a, b);
  }
}

function onIntegers(operator: Operator, a: bigint, b: bigint): Value {
  switch (operator) {
    case '+':
      return integer(a + b);
    case '-':
      return integer(a - b);
    case '*':
      return integer(a * b);
    case '/':
      return b === 0n ? undefined : integer(a / b);
    case '%':
      return b === 0n ? undefined : a % b;
    case '&':
      return a & b;
    case '|':
      return a | b;
    case '#':
      return a ^ b;
    case '<<':
      return BigInt.asIntN(64, a << (b & 63n)); // masks the shift count, as x86-64 does
    case '>>':
      return a >> (b & 63n);
    default:
      return compare(operator, a, b);
  }
}

function compare<T extends bigint | number>(operator: Operator, a: T, b: T): Value {
  switch (operator) {
    case '=':
      return a === b;
    case '<>':
      return a !== b;
    case '<':
      return a < b;
    case '<=':
      return a <= b;
    case '>':
      return a > b;
    case '>=':
      return a >= b;
    default:
      return undefined;
  }
}
