import { expect, test } from 'vitest';
import { FactorSearch } from '../../src/studies/fit/search.ts';

const RANGE = { least: 0.001, most: 1e6, tolerance: 1.06, elasticity: 0.8, leastElasticity: 0.05 };

function fitted(figureAt, target, slack, rowsAt = (_factor) => 1) {
  const search = new FactorSearch(RANGE);
  for (let round = 0; round < 8 && !search.isDone; round++) {
    search.observe(figureAt(search.factor) / target, slack / target, rowsAt(search.factor));
  }
  search.finish();
  return search.factor;
}

test.each([0.02, 7, 400])('it finds the factor %d of a figure that follows it', (truth) => {
  const figureAt = (factor) => 4 + 1000 * factor;
  const found = fitted(figureAt, figureAt(truth), 3);
  expect(Math.abs(Math.log(found / truth))).toBeLessThan(Math.log(1.2));
});

test('a figure within its slack keeps the factor 1', () => {
  expect(fitted((factor) => 5 * factor, 7.5, 3)).toBe(1);
});

test('a figure that a LIMIT caps gets no extreme factor for a buffer or two', () => {
  expect(fitted((factor) => Math.min(8, 5 + factor / 10), 9, 3)).toBe(1);
});

test('a factor does not trade the right rows for a few buffers', () => {
  const rowsAt = (factor) => Math.min(1, Math.max(1 / 6, 2 * factor));
  expect(fitted((factor) => 6 + 8 * rowsAt(factor), 7, 3)).toBeLessThan(1);
  expect(fitted((factor) => 6 + 8 * rowsAt(factor), 7, 3, rowsAt)).toBe(1);
});
