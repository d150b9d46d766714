import { expect, test } from 'vitest';
import { hasRunAway } from '../../src/studies/fit/wal-correction.ts';

test.each([
  ['multiplied the volume far beyond the server', 3000, 150, true],
  ['matched the server', 105, 10, false],
  ['left a volume that was already far too high', 500, 450, false],
  ['left the volume too low', 30, 10, false],
])('a correction that %s', (_, model, walBytes, expected) => {
  const totals = { walBytes: { server: 100, model }, uncorrected: { walBytes, images: 0 } };
  expect(hasRunAway(totals)).toBe(expected);
});

test('a fit without a correction has nothing to drop', () => {
  expect(hasRunAway({ walBytes: { server: 100, model: 3000 } })).toBe(false);
});
