/** The CPU time of unprepared statements, against `validation/fidelity/protocols`. */
import { expect, test } from 'vitest';
import { compareRatios } from '../../validation/fidelity/protocols/compare.ts';

/** These miss the 20%; the README of the measurement gives the probable causes. */
const KNOWN_MISSES = [
  ...['list-of-ten', 'list-of-five', 'or-with-subquery', 'update-by-case', 'delete-of-none'],
  ...['relation-count', 'distinct-of-subquery', 'claim-job', 'guarded-insert'],
];

test('shapes that were not fitted cost as much more unprepared as on a server', async () => {
  const heldOut = (await compareRatios()).filter(({ shape }) => !shape.isFitted);
  const missing = heldOut.filter(({ simulated, real }) =>
    [...real.values()].some((ratio) => Math.abs(simulated / ratio - 1) > 0.2),
  );
  expect(heldOut.map(({ real }) => [...real.keys()])).toEqual(Array(46).fill([15, 18]));
  expect(new Set(missing.map(({ shape }) => shape.name))).toEqual(new Set(KNOWN_MISSES));
});
