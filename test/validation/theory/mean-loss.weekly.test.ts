import { expect, it } from 'vitest';
import { lossesByCutAndPowerOff } from '../../../validation/theory/lost-commits.ts';

/** The mean of ten seeds varies by about as much as the bounds allow. */
const SEEDS = Array.from({ length: 40 }, (_, i) => i + 1);

it('the mean loss of a power loss with a network cut is the one-way delay', () => {
  const losses = lossesByCutAndPowerOff(SEEDS);
  expect(losses.expected / losses.rate).toBeGreaterThan(0.001); // seconds
  expect(losses.expected / losses.rate).toBeLessThan(0.00105);
});
