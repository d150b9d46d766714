import { expect, test } from 'vitest';
import { Random, SECOND, Simulation } from '../../../src/kernel/index.ts';
import { dirtyPageCache } from '../../../src/postgres/steady/dirty-page-cache.ts';
import { placeWindow } from '../../../src/postgres/steady/window.ts';
import { constantDisk, FSYNC } from '../../helpers/world.ts';

const classes = [{ pages: 10_000, rate: 0.01 }];
const load = { files: new Map([[1, { hot: new Map(), cold: [{ classes }] }]]) };
const past = { load, cycle: 200 };
const withPeak = (at, peak) =>
  Array.from({ length: 20 }, (_, i) => ({ demand: 0.3, stalled: 0, ...(i === at && peak) }));

test.each([
  [0, { demand: 1.2 }],
  [17, { demand: 1.2 }],
  [2, { stalled: 0.2 }],
])('an open loop measures the slice %i with %j, and says so', (at, peak) => {
  const window = { warmup: 5, seconds: 30, isOpenLoop: true };
  const { phase, partial } = placeWindow(window, withPeak(at, peak), past);
  const start = (phase + window.warmup) % past.cycle;
  expect(start).toBeLessThanOrEqual(10 * at);
  expect(start + window.seconds).toBeGreaterThanOrEqual(10 * (at + 1));
  expect(partial).toMatchObject([{ kind: 'at peak' }]);
});

test('a closed loop keeps its window, and names the peak unless it covers a whole cycle', () => {
  const window = { warmup: 5, seconds: 30, isOpenLoop: false };
  const slices = withPeak(0, { demand: 1.2 });
  const { phase } = placeWindow(window, withPeak(0, {}), past);
  expect(placeWindow(window, slices, past)).toMatchObject({
    phase,
    partial: [{ kind: 'without peak', demand: 1.2 }],
  });
  expect(placeWindow({ ...window, seconds: 200 }, slices, past).partial).toEqual([]);
});

/** Returns the second at which each page that is dirty at the start of an open loop expires. */
function expiries(rate: number, warmup: number, seconds: number): number[] {
  const found: number[] = [];
  const write = (_, at) => found.push(at / SECOND + 30); // vm.dirty_expire_centisecs
  const cache = { oneOf: 1, pages: { capacity: 1e6, dirty: { count: 0 }, write } };
  const storage = { cache, buffers: 1000, fileOf: () => 1, unsynced: new Set() };
  const host = { disk: constantDisk(new Simulation('1'), 'pg1', FSYNC) };
  const files = new Map([[1, { cold: [{ from: 0, to: 10_000, classes }] }]]);
  const history = { load: { files }, turnover: { evictionRate: rate }, cycle: 200 };
  const window = { warmup, seconds, isOpenLoop: true };
  dirtyPageCache({ server: { storage, host }, random: new Random('1'), ...history }, rate, window);
  return found;
}

// A file expires after 30 s, and then waits for the flusher for half of its interval of 5 s.
test.each([
  [0, 60, 32.5],
  [5, 30, 32.5],
  [0, 10, 10],
  [2, 10, 10],
])('after a warm-up of %i s, a burst in %i s has the writes of %d s', (warmup, seconds, held) => {
  const rate = 100;
  const pages = expiries(rate, warmup, seconds);
  const [burstAt] = pages;
  expect(new Set(pages).size).toBe(1);
  expect(burstAt).toBeGreaterThan(warmup);
  expect(burstAt).toBeLessThan(warmup + seconds);
  expect(pages.length / rate + burstAt).toBeCloseTo(held, 1);
});

test('a short window has its burst even if the warm-up alone writes enough for it', () => {
  const [burstAt] = expiries(100, 20, 10);
  expect(burstAt).toBeGreaterThan(20);
  expect(burstAt).toBeLessThan(30);
});
