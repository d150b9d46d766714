import { expect, test } from 'vitest';
import { checksDecidedByChance } from '../../src/studies/capacity/conclusion.ts';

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
