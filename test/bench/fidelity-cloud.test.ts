import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import {
  coveredWhenLeftOut,
  publishedErrors,
  regimeRange,
} from '../../bench/fidelity/cloud/intervals.ts';
import { CLOUD_POINTS } from '../../bench/fidelity/cloud/points.ts';
import { recorded, storedErrors } from '../../bench/fidelity/cloud/record.ts';
import { rankedPairs, scored, worstFactor } from '../../bench/fidelity/cloud/score.ts';
import { cloudSection } from '../../bench/fidelity/cloud/section.ts';
import { normalQuantile } from '../../src/kernel/arithmetic.ts';
import { PUBLISHED_ERRORS } from '../../src/measure/published-errors.ts';

const REPORT = readFileSync(new URL('../../reports/fidelity.md', import.meta.url), 'utf8');

const recordsBy = (factor) =>
  Object.fromEntries(
    CLOUD_POINTS.map((point) => [
      point.name,
      { tps: point.tps * factor(point), p99Ms: point.p99Ms, regime: 'remote-client', limit: 'cpu' },
    ]),
  );

/** Returns held-out points with these log ratios, all from one benchmark on one machine. */
const withLogs = (regime, logs, more = {}) =>
  logs.map((log) => ({
    ...CLOUD_POINTS[0],
    ...{ half: 'held-out', regime, ratio: Math.exp(log), p99Ratio: null },
    ...more,
  }));

describe('the error ranges that results state', () => {
  it('are those of the recorded points and of the report', () => {
    expect(PUBLISHED_ERRORS).toEqual(storedErrors());
    expect(REPORT).toContain(cloudSection(scored(recorded())));
  });
});

describe('a range', () => {
  const FIVE = [0.1, 0.2, 0.3, 0.4, 0.5];
  const expectAround = ({ low, high }, centre, half) => {
    expect(low).toBeCloseTo(Math.exp(centre - half) - 0.005, 2);
    expect(high).toBeCloseTo(Math.exp(centre + half) + 0.005, 2);
  };

  // The quantiles are from a table of Student's t: 2.132 for 4 degrees, 2.015 for 5.
  it('is the prediction interval around the bias of its regime', () => {
    const range = regimeRange(withLogs('large-data', FIVE), 'large-data');
    expectAround(range, 0.3, 2.132 * Math.sqrt(0.025 * 1.2));
  });

  it('takes the variance within all regimes, but not their bias, if it has few points', () => {
    const all = [...withLogs('large-data', FIVE), ...withLogs('local-client', [-0.6, -0.4])];
    expectAround(regimeRange(all, 'local-client'), -0.5, 2.015 * Math.sqrt((0.12 / 5) * 1.5));
    expect(regimeRange(all, 'many-cores')).toMatchObject({ points: 0, median: null });
  });

  it('is widened by fitted points, but never narrowed', () => {
    const unseen = withLogs('large-data', FIVE);
    const withFitted = (logs) =>
      regimeRange([...unseen, ...withLogs('large-data', logs, { half: 'fitted' })], 'large-data');
    const { low, high, median } = withFitted([]);
    expect(withFitted([0.3, 0.3, 0.3])).toMatchObject({ low, high, median });
    expect(withFitted([2])).toMatchObject({ low, high: 7.39, median });
  });

  it('contains nine of ten new points, although regimes have few', () => {
    let state = 1;
    const normal = () => {
      state = (state * 48_271) % 2_147_483_647;
      return 0.3 * normalQuantile(state / 2_147_483_647);
    };
    const draw = (regime, count, bias) =>
      withLogs(
        regime,
        Array.from({ length: count }, () => bias + normal()),
      );
    let inside = 0;
    for (let i = 0; i < 300; i++) {
      const all = [...draw('remote-client', 7, 0), ...draw('large-data', 3, 1)];
      inside += coveredWhenLeftOut(all, regimeRange).length;
    }
    expect(inside / 3000).toBeGreaterThan(0.88);
    expect(inside / 3000).toBeLessThan(0.94);
  });

  it('does not count an outlier as inside because of itself', () => {
    const all = withLogs('large-data', [...FIVE, 3]);
    expect(coveredWhenLeftOut(all, regimeRange)).toEqual(all.slice(0, 5));
  });
});

describe('a margin', () => {
  it('leaves out the error that both points share', () => {
    const all = [
      ...withLogs('remote-client', [0.7, 0.7, 0.7], { machine: 'one' }),
      ...withLogs('remote-client', [1, 1, 1], { machine: 'other' }),
    ];
    const { setting, hardware, regime } = publishedErrors(all).margins['remote-client'];
    expect(setting).toBe(1);
    expect(hardware).toBeCloseTo(Math.exp(1.476 * 0.3), 2); // t at 90% with 5 degrees
    expect(regime).toBeNull();
  });
});

describe('scoring', () => {
  const exact = recordsBy(() => 1);

  it('counts too slow like too fast, and keeps fitted points out of the median', () => {
    const points = scored(recordsBy(({ half }) => (half === 'fitted' ? 0.5 : 1)));
    expect(worstFactor(points)).toBe(2);
    expect(regimeRange(points, 'remote-client')).toMatchObject({ median: 0, low: 0.5, high: 1 });
  });

  it('skips points without a record, and compares p99 where it is published', () => {
    const { 'read-n2-2': one } = exact;
    const points = scored({ 'read-n2-2': { ...one, p99Ms: one.p99Ms / 2 } });
    expect(points).toMatchObject([{ name: 'read-n2-2', ratio: 1, p99Ratio: 0.5 }]);
    expect(publishedErrors(scored(exact)).tail).toMatchObject({ low: 1, high: 1 });
  });

  it('ranks only different instances of one benchmark that are more than 15% apart', () => {
    const pairs = rankedPairs(scored(exact)).map(([a, b]) => `${a.name} > ${b.name}`);
    expect(pairs).toContain('read-t2d-2 > read-n2-2');
    for (const pair of [
      'read-n2-32 > read-t2d-32',
      'read-n2-2 > write-n2-2',
      'rds-scale-100 > rds-scale-1000',
    ])
      expect(pairs).not.toContain(pair);
  });
});
