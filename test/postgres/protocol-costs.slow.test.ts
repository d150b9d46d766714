/** The CPU time of unprepared statements, against `bench/fidelity/protocols`. */
import { expect, test } from 'vitest';
import { compareRatios } from '../../bench/fidelity/protocols/compare.ts';

test('shapes that were not fitted cost as much more without PREPARE as on a server', async () => {
  const heldOut = (await compareRatios()).filter(({ shape }) => !shape.isFitted);
  const misses = heldOut.flatMap(({ shape, protocol, simulated, real }) =>
    [...real].flatMap(([version, ratio]) =>
      Math.abs(simulated / ratio - 1) > 0.2 ? [`${shape.name}, ${protocol}, ${version}`] : [],
    ),
  );
  expect(heldOut.flatMap(({ real }) => [...real]).length).toBeGreaterThanOrEqual(48);
  expect(misses).toEqual([]);
});
