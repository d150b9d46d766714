/** The ranges of latency against real runs of `pgbench --rate`. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { placeOf } from '../../validation/fidelity/fixed-rate/point.ts';
import {
  RATE_POINTS,
  scoredPoints,
  statedFor,
} from '../../validation/fidelity/fixed-rate/record.ts';
import { REPORT, reportOf } from '../../validation/fidelity/fixed-rate/report.ts';

test.each([
  [1, 8, 'below', 'unknown'],
  [4, 8, 'inside', 'unknown'],
  [9, 8, 'above', 'above'],
  [1, null, 'below', 'unknown'],
  [9, null, 'no upper limit', 'no upper limit'],
])('%d ms in a range from 2 to %s is %s, and as a lower bound %s', (realMs, highMs, ...places) => {
  const stated = { ms: 3, lowMs: 2, highMs, cpu: 0.5 };
  const found = [false, true].map((isLowerBound) => placeOf({ realMs, isLowerBound }, stated));
  expect(found).toEqual(places);
});

test('the report has every point, and at most a tenth are outside their range', () => {
  const points = scoredPoints();
  expect(new Set(points.map(({ name }) => name)).size).toBe(RATE_POINTS.length);
  expect(readFileSync(REPORT, 'utf8')).toBe(reportOf(points));
  const outside = points.filter((each) => ['above', 'below'].includes(placeOf(each, each)));
  expect(outside.length).toBeLessThanOrEqual(points.length / 10);
});

test('a published light load of cached writes is inside a range with an upper limit', async () => {
  const point = RATE_POINTS.find(({ name }) => name === 'pg-delta-backup at 9000/s');
  expect(placeOf(point, await statedFor(point))).toBe('inside');
});
