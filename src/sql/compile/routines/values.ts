/**
 * Evaluates the expressions of routines. The simulator stores no column values, so many values are
 * unknown. An unknown value keeps its identity: used twice as a key, it finds the same row.
 */
import type { Random } from '../../../kernel/index.ts';
import type { Scalar, Term } from './model.ts';

export class Unknown {
  /** The value's number among those of its column, once it has one. It decides no condition. */
  place: number | undefined;
  /** True for a column of a row, which is known not to be null. */
  readonly isColumn: boolean;

  constructor(place?: number, isColumn = false) {
    this.place = place;
    this.isColumn = isColumn;
  }
}

/** A record whose fields are computed on first use. `#1` names the first field by position. */
export class Row {
  /** Fields that a routine has assigned. */
  readonly assigned: readonly string[];
  /** For NEW and OLD, the number of their table. */
  table: number | null = null;
  private readonly fields = new Map<string, Cell>();
  private readonly source: (name: string) => Cell;

  constructor(source: (name: string) => Cell = () => new Unknown(), assigned: string[] = []) {
    this.source = source;
    this.assigned = assigned;
  }

  get(name: string): Cell {
    if (!this.fields.has(name)) this.fields.set(name, this.source(name));
    return this.fields.get(name)!;
  }

  with(name: string, value: Cell): Row {
    const assigned = this.assigned.includes(name) ? [...this.assigned] : [...this.assigned, name];
    const row = new Row(this.source, assigned);
    row.table = this.table;
    for (const [each, cell] of this.fields) row.fields.set(each, cell);
    row.fields.set(name, value);
    return row;
  }
}

export type Cell = Scalar | Unknown | Row | readonly Cell[];

/** A routine's variables; one that was never assigned is null. */
export type Frame = Cell[];

export function evaluate(term: Term, frame: Frame, random: Random | null): Cell {
  if ('value' in term) return term.value;
  if ('variable' in term) return frame[term.variable] ?? null;
  if (term.operator === 'random') return random === null ? new Unknown() : random.uniform();
  const operator = OPERATORS.get(term.operator);
  if (operator === undefined) return new Unknown();
  return operator(...term.operands.map((each) => evaluate(each, frame, random)));
}

/** Whether the operator's value is known when its operands are. */
export function isEvaluated(operator: string): boolean {
  return operator === 'random' || OPERATORS.has(operator);
}

/** The truth of a condition, with null as false; undefined if it is unknown. */
export function truthOf(cell: Cell): boolean | undefined {
  if (cell === null) return false;
  return typeof cell === 'boolean' ? cell : undefined;
}

/** An array that is built element by element becomes unknown beyond this length. */
const LONGEST_ARRAY = 1000;

type Operator = (...operands: Cell[]) => Cell;

function numberOf(cell: Cell | undefined): number | undefined {
  if (typeof cell === 'number') return cell;
  const number = typeof cell === 'string' && cell.trim() !== '' ? Number(cell) : Number.NaN;
  return Number.isFinite(number) ? number : undefined;
}

/** Arithmetic on an unknown key gives an unknown key at the computed place. */
function arithmetic(compute: (...operands: number[]) => number): Operator {
  return (...operands) => {
    if (operands.includes(null)) return null;
    const numbers = operands.map((each) => (each instanceof Unknown ? each.place : numberOf(each)));
    if (numbers.includes(undefined)) return new Unknown();
    const result = compute(...(numbers as number[]));
    if (!Number.isFinite(result)) return new Unknown();
    return operands.some((each) => each instanceof Unknown) ? new Unknown(result) : result;
  };
}

function toDigits(whole: (value: number) => number): Operator {
  return arithmetic((value, digits = 0) => {
    const scale = Number(`1e${digits}`);
    return whole(value * scale) / scale;
  });
}

/** Two different columns' values count as unequal, as NEW.x and OLD.x do where x is set. */
function areEqual(a: Cell, b: Cell): boolean | Unknown {
  if (a === b) return true;
  if (a instanceof Row && b instanceof Row) return false;
  if (a instanceof Unknown && b instanceof Unknown && a.isColumn && b.isColumn) return false;
  if (typeof a === 'object' || typeof b === 'object') return new Unknown();
  return typeof a === typeof b ? false : String(a) === String(b);
}

function ordering(holds: (a: number, b: number) => boolean): Operator {
  return (a, b) => {
    if (a === null || b === null) return null;
    const [left, right] = [numberOf(a), numberOf(b)];
    return left === undefined || right === undefined ? new Unknown() : holds(left, right);
  };
}

function not(cell: Cell): Cell {
  if (cell === null) return null;
  return typeof cell === 'boolean' ? !cell : new Unknown();
}

/** AND with `decisive` false, OR with `decisive` true. */
function connective(decisive: boolean): Operator {
  return (...operands) => {
    if (operands.includes(decisive)) return decisive;
    if (operands.some((each) => truthOf(each) === undefined)) return new Unknown();
    return operands.includes(null) ? null : !decisive;
  };
}

function isNull(cell: Cell): Cell {
  return cell instanceof Unknown && !cell.isColumn ? new Unknown() : cell === null;
}

function distinct(a: Cell, b: Cell): Cell {
  if (a === null || b === null) return not(isNull(a ?? b));
  return not(areEqual(a, b));
}

/** Compares a field of NEW with the same field of OLD; a column that is set counts as changed. */
function changed(a: Cell, b: Cell): Cell {
  if ([a, b].every((each) => each instanceof Unknown && !each.isColumn)) return new Unknown();
  const answer = distinct(a, b);
  return answer instanceof Unknown ? true : answer;
}

/** The elements of an array, or of a literal such as `'{1,2}'`. */
export function elementsOf(cell: Cell): readonly Cell[] | undefined {
  if (Array.isArray(cell)) return cell;
  const inner = typeof cell === 'string' ? /^\{([^{}"]*)\}$/.exec(cell)?.[1] : undefined;
  if (inner === undefined) return undefined;
  return inner === '' ? [] : inner.split(',').map((each) => numberOf(each) ?? each.trim());
}

function record(...pairs: Cell[]): Row {
  return new Row((name) => {
    const position = name.startsWith('#') ? 2 * Number(name.slice(1)) - 2 : -1;
    const at =
      position >= 0 ? position : pairs.findIndex((each, i) => i % 2 === 0 && each === name);
    return at < 0 || at >= pairs.length ? new Unknown() : pairs[at + 1]!;
  });
}

/** Equal values hash alike, which is all that the key of an advisory lock needs. */
const hash: Operator = (a) => (typeof a === 'number' ? new Unknown(a) : a);

const length: Operator = (array) =>
  array === null ? null : (elementsOf(array)?.length ?? new Unknown());

const OPERATORS = new Map<string, Operator>(
  Object.entries({
    '+': arithmetic((a, b) => a + b),
    '-': arithmetic((a, b) => a - b),
    '*': arithmetic((a, b) => a * b),
    '/': arithmetic((a, b) =>
      Number.isInteger(a) && Number.isInteger(b) ? Math.trunc(a / b) : a / b,
    ),
    '%': arithmetic((a, b) => a % b),
    mod: arithmetic((a, b) => a % b),
    abs: arithmetic(Math.abs),
    floor: arithmetic(Math.floor),
    ceil: arithmetic(Math.ceil),
    ceiling: arithmetic(Math.ceil),
    round: toDigits(Math.round),
    trunc: toDigits(Math.trunc),
    least: arithmetic(Math.min),
    greatest: arithmetic(Math.max),
    integer: (a) => {
      if (typeof a === 'boolean') return Number(a);
      return typeof a === 'object' ? a : arithmetic(Math.round)(a);
    },
    '=': (a, b) => (a === null || b === null ? null : areEqual(a, b)),
    '<>': (a, b) => (a === null || b === null ? null : not(areEqual(a, b))),
    '<': ordering((a, b) => a < b),
    '<=': ordering((a, b) => a <= b),
    '>': ordering((a, b) => a > b),
    '>=': ordering((a, b) => a >= b),
    distinct,
    changed,
    not,
    and: connective(false),
    or: connective(true),
    'is null': isNull,
    'is true': (a) => truthOf(a) ?? new Unknown(),
    'if unknown': (a, b) => (a instanceof Unknown ? b : a),
    coalesce: (...operands) => operands.find((each) => each !== null) ?? null,
    choose: (condition, a, b) => {
      const truth = truthOf(condition);
      return truth === undefined ? new Unknown() : truth ? a : b;
    },
    lower: (a) => (typeof a === 'string' ? a.toLowerCase() : a),
    upper: (a) => (typeof a === 'string' ? a.toUpperCase() : a),
    hashtext: hash,
    hashtextextended: hash,
    array: (...elements) => elements,
    cardinality: length,
    array_length: length,
    array_upper: length,
    array_lower: () => 1,
    element: (array, index) => {
      if (array === null || index === null) return null;
      const elements = elementsOf(array);
      if (elements === undefined || typeof index !== 'number') return new Unknown();
      return elements[index - 1] ?? null;
    },
    'with element': (array, index, value) => {
      const elements = array === null ? [] : elementsOf(array);
      if (elements === undefined || typeof index !== 'number') return new Unknown();
      if (index < 1 || index > LONGEST_ARRAY) return new Unknown();
      const length = Math.max(elements.length, index);
      return Array.from({ length }, (_, i) => (i === index - 1 ? value : (elements[i] ?? null)));
    },
    record,
    field: (row, name) => {
      if (row === null) return null;
      return row instanceof Row ? row.get(String(name)) : new Unknown();
    },
    with: (row, name, value) => {
      const base = row instanceof Row ? row : new Row(row === null ? () => null : undefined);
      return base.with(String(name), value);
    },
  } satisfies Record<string, Operator>),
);
