import { expect, test } from 'vitest';
import { operation, type Term } from '../../../src/sql/compile/routines/model.ts';
import { type Cell, evaluate, Row, Unknown } from '../../../src/sql/compile/routines/values.ts';

function apply(operator: string, ...cells: Cell[]): Cell {
  const operands = cells.map((_, variable): Term => ({ variable }));
  return evaluate(operation(operator, ...operands), cells, null);
}

test("AND and OR follow SQL's truth tables, also with unknown operands", () => {
  const unknown = new Unknown();
  expect([apply('and', true, null), apply('and', false, null)]).toEqual([null, false]);
  expect([apply('or', true, null), apply('or', false, null)]).toEqual([true, null]);
  expect([apply('and', false, unknown), apply('or', true, unknown)]).toEqual([false, true]);
  expect(apply('and', true, unknown)).toBeInstanceOf(Unknown);
});

test('arithmetic moves an unknown key, but its place decides no condition', () => {
  const moved = apply('+', new Unknown(7), 1);
  expect(moved).toEqual(new Unknown(8));
  expect(apply('>', moved, 0)).toBeInstanceOf(Unknown);
  expect(apply('=', moved, 8)).toBeInstanceOf(Unknown);
});

test('integer division truncates, and division by zero has no known value', () => {
  expect([apply('/', -7, 2), apply('/', 7.5, 2)]).toEqual([-3, 3.75]);
  expect(apply('/', 1, 0)).toBeInstanceOf(Unknown);
});

test('assigning a field copies the record and keeps the identity of its other fields', () => {
  const old = new Row(() => new Unknown(undefined, true));
  const id = old.get('id');
  const changed = apply('with', old, 'n', 1) as Row;
  expect([changed.assigned, old.assigned]).toEqual([['n'], []]);
  expect(apply('changed', changed.get('id'), id)).toBe(false);
  expect(apply('changed', changed.get('n'), old.get('n'))).toBe(true);
});
