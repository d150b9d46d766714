import { expect, test, vi } from 'vitest';
import { totalSeconds } from '../../src/cli/commands/check-estimate.ts';
import { slowdown } from '../../src/cli/machine-speed.ts';

/** Returns the slowdown when the CPU clock reports these microseconds for the rounds, in turn. */
function slowdownWith(...rounds: number[]): number {
  let round = 0;
  const clock = vi.spyOn(process, 'cpuUsage').mockImplementation((before) => ({
    user: before ? rounds[round++ % rounds.length]! : 0,
    system: 0,
  }));
  try {
    return slowdown();
  } finally {
    clock.mockRestore();
  }
}

test('the slowdown follows the best round that the clock could measure', () => {
  expect(slowdownWith(9000, 8000, 0) / slowdownWith(4000, 30_000)).toBeCloseTo(2);
  expect(slowdownWith(0)).toBeLessThan(10);
});

test('the estimate grows with the slowdown, and pays for warm-up once per thread', () => {
  expect(totalSeconds([5], 1, 3)).toBeCloseTo(3 * totalSeconds([5], 1, 1));
  expect(totalSeconds([0.2], 1, 1) - totalSeconds([0.1], 1, 1)).toBeGreaterThan(0.2);
  expect(totalSeconds([5, 5], 1, 1) - totalSeconds([5], 1, 1)).toBeCloseTo(5);
  expect(totalSeconds([5, 5], 2, 1)).toBeCloseTo(totalSeconds([5], 1, 1));
});
