/** The comparison of workloads, on counts whose errors follow by arithmetic. */
import { expect, test } from 'vitest';
import {
  countsThatMatter,
  isMiss,
  totalErrors,
} from '../../validation/fidelity/workloads/compare.ts';

const countsWith = (statements, walBytes = 1500, transactions = 100) => ({
  ...{ statements, walBytes, transactions, vacuums: 0 },
  tables: { items: [3, 2, 1] },
  scripts: { work: [1, 200, 2] },
});
const REAL = countsWith({ often: [100, 1, 10, 10, 0], rare: [1, 1, 10, 0, 0] });
const missesOf = (statements) =>
  countsThatMatter(REAL, countsWith(statements))
    .filter(isMiss)
    .map(({ subject, figure }) => `${subject} ${figure}`);

test('a simulation that drew other numbers of calls has no error for that', () => {
  const drawn = countsWith({ often: [200, 1, 10, 10, 0], rare: [9, 1, 10, 0, 0] }, 3000, 200);
  expect(Object.values(totalErrors(REAL, drawn))).toEqual([0, 0, 0, 0, 0]);
});

test('the WAL of no statement counts in the total', () => {
  expect(totalErrors(REAL, countsWith(REAL.statements, 1200)).WAL).toBeCloseTo(-0.2);
});

test('a count matters if it is large on either side, and an absent statement misses', () => {
  const { often, rare } = REAL.statements;
  expect(missesOf({ often, rare: [1, 1, 20, 0, 0] })).toEqual([]);
  expect(missesOf({ often, rare: [1, 1, 60, 0, 0] })).toEqual(['rare buffers']);
  expect(missesOf({ rare })).toEqual(['often rows', 'often buffers', 'often WAL']);
});
