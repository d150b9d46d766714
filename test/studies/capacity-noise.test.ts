import { expect, test } from 'vitest';
import { checksDecidedByChance, flatCheckWarnings } from '../../src/studies/capacity/conclusion.ts';

const run = (factor, passes, kind = 'whole') => ({
  ...{ factor, passes, peakAt: null, trial: { kind } },
  failed: passes ? [] : [{ text: 'p99' }],
});

test.each([
  ['a clean limit', [run(1, true), run(2, false)], []],
  ['a limit that only a longer run finds', [run(2, true, 'steady'), run(2, false)], []],
  ['seeds that disagree', [run(2, true), run(2, false), run(1, true)], ['p99']],
  ['a pass above a failure', [run(3, true), run(2, false), run(1, true)], ['p99']],
])('checks decided by chance: %s', (_, runs, checks) => {
  expect(checksDecidedByChance(runs)).toEqual(checks);
});

const steady = (load, left) => ({
  ...{ load, isSteady: true, passes: false, peakAt: null },
  failed: [{ text: 'p99', left, right: 10 }],
});

test.each([
  ['stalls at any load', [steady(900, 18), steady(300, 14), steady(100, 11)], ['p99']],
  ['queueing', [steady(900, 400), steady(100, 11)], []],
  ['a narrow range', [steady(120, 11), steady(100, 11)], []],
  ['no failure', [], []],
])('checks that hardly depend on the load: %s', (_, runs, checks) => {
  expect(flatCheckWarnings(runs).map(({ check }) => check)).toEqual(checks);
});
