import { expect, test } from 'vitest';
import { Random } from '../../../src/kernel/index.ts';
import { drawValue } from '../../../src/sql/compile/parameters.ts';
import { ValueShares } from '../../../src/sql/compile/tables/value-shares.ts';

const shares = new ValueShares(6, { frequencies: [0.4, 0.2], nullFraction: 0.2 });

function tally(count: number, next) {
  const seen = Array(6).fill(0);
  for (let i = 0; i < count; i++) seen[next(i) - 1] += 1 / count;
  return seen;
}

test('joins and index scans see the same rows for each value', () => {
  const expected = [0.4, 0.2, 0.05, 0.05, 0.05, 0.05];
  const joined = tally(800, (i) => shares.valueAt((i + 0.5) / 800));
  expected.forEach((share, i) => {
    expect(joined[i] * 0.8).toBeCloseTo(share, 6);
    expect(shares.startOf(i + 2) - shares.startOf(i + 1)).toBeCloseTo(share, 6);
  });
});

test('frequent values keep their chances when the others are limited', () => {
  const random = new Random('skew');
  const drawn = tally(20_000, () => drawValue({ low: 5, high: 6 }, [0.5, 0.2], random));
  expect(drawn).toEqual([0.5, 0.2, 0, 0, 0.15, 0.15].map((each) => expect.closeTo(each, 1.5)));
});
