import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { normalQuantile } from '../../src/kernel/arithmetic.ts';
import { PUBLISHED_ERRORS } from '../../src/measure/error-ranges.ts';
import { allIn } from '../../src/measure/uncertainty/time-shares.ts';
import {
  factorOf,
  publishedErrors,
  samplesOf,
  tested,
} from '../../validation/fidelity/cloud/factors.ts';
import { CLOUD_POINTS } from '../../validation/fidelity/cloud/points.ts';
import { recorded, storedErrors } from '../../validation/fidelity/cloud/record.ts';
import { rankedPairs, scored, worstFactor } from '../../validation/fidelity/cloud/score.ts';
import { cloudSection } from '../../validation/fidelity/cloud/section.ts';

const REPORT = readFileSync(new URL('../../reports/fidelity.md', import.meta.url), 'utf8');

const COMPUTING = { shares: allIn('cpu'), busy: 1, offered: null };

const recordsBy = (factor) =>
  Object.fromEntries(
    CLOUD_POINTS.map((point) => [
      point.name,
      {
        ...{ tps: point.tps * factor(point), limit: 'cpu' },
        ...{ loop: COMPUTING, devices: [] },
        ...(point.p99Ms && { tail: { ms: point.p99Ms / 2, shares: allIn('cpu') } }),
      },
    ]),
  );

/** Returns held-out points of one publisher with these log ratios, and half of them for p99. */
const published = (publisher, logs, more = {}) =>
  logs.map((log) => ({
    ...CLOUD_POINTS[0],
    benchmark: { ...CLOUD_POINTS[0].benchmark, publisher },
    ...{ half: 'held-out', ratio: Math.exp(log), tailRatio: Math.exp(log / 2) },
    ...{ loop: COMPUTING, devices: [], tail: { shares: allIn('cpu') } },
    ...more,
  }));

let state = 1;
function normal(deviation) {
  state = (state * 48_271) % 2_147_483_647;
  return deviation * normalQuantile(state / 2_147_483_647);
}

/** Returns three points of each of `count` publishers, which have errors of their own. */
const drawn = (count, deviation) =>
  Array.from({ length: count }, (_, i) => {
    const shared = normal(deviation);
    const logs = [1, 2, 3].map(() => shared + normal(deviation / 2));
    return published(`publisher ${i}`, logs);
  }).flat();

describe('the error ranges that results state', () => {
  it('are those of the recorded points and of the report', () => {
    expect(PUBLISHED_ERRORS).toEqual(storedErrors());
    expect(REPORT).toContain(cloudSection(scored(recorded())));
  });

  it('rest on at least ten held-out publishers, none of which has a fitted point', () => {
    const points = scored(recorded());
    const publishersIn = (half) =>
      new Set(points.filter((each) => each.half === half).map((each) => each.benchmark.publisher));
    const [unseen, fitted] = [publishersIn('held-out'), publishersIn('fitted')];
    expect(unseen.size).toBeGreaterThanOrEqual(10);
    expect([...unseen].filter((each) => fitted.has(each))).toEqual([]);
  });
});

describe('a factor', () => {
  it('belongs to the uncertain time alone', () => {
    // A real transaction takes 1.2 times as long, and half of the simulated time is exact.
    const loop = { ...COMPUTING, shares: { own: { exact: 0.5, cpu: 0.5 }, waiting: {} } };
    const points = ['a', 'b'].flatMap((name) => published(name, [0, Math.log(1.2)], { loop }));
    expect(publishedErrors(points).throughput).toBe(1.4);
  });

  it('ignores an error in exact time, which still counts as a miss', () => {
    const unseen = drawn(6, 0.3);
    const loop = { ...COMPUTING, shares: allIn('exact') };
    const { throughput } = samplesOf([...unseen, ...published('exact', [1, 1, 1, 1], { loop })]);
    expect(factorOf(throughput)).toBeLessThan(1.2 * publishedErrors(unseen).throughput);
    expect(tested(throughput).at(-1).isInside).toBe(false);
  });

  it('approaches the quantile of the errors as publishers are added', () => {
    const { throughput, tail } = publishedErrors(drawn(300, 0.4));
    const quantile = 1.645 * Math.hypot(0.4, 0.2);
    expect(Math.abs(Math.log(throughput) - quantile)).toBeLessThan(0.08);
    expect(Math.log(tail)).toBeCloseTo(Math.log(throughput) / 2, 1);
  });

  it('gives ranges that contain nine of ten points of new publishers', () => {
    const tests = Array.from({ length: 30 }, () => tested(samplesOf(drawn(12, 0.3)).throughput));
    const share = tests.flat().filter(({ isInside }) => isInside).length / tests.flat().length;
    expect(share).toBeGreaterThan(0.86);
    expect(share).toBeLessThan(0.95);
  });

  it('does not depend on fitted points, nor shrink with one exact publisher', () => {
    const unseen = drawn(6, 0.3);
    const fitted = published('fitted', [0, 0, 0, 2], { half: 'fitted' });
    expect(publishedErrors([...unseen, ...fitted])).toEqual(publishedErrors(unseen));
    const wrong = ['a', 'b'].flatMap((name) => published(name, [Math.log(2)]));
    expect(publishedErrors([...wrong, ...published('c', Array(50).fill(0))]).throughput).toBe(2);
  });

  it('does not count a publisher as inside because of its own points', () => {
    const all = [...drawn(6, 0.1), ...published('odd', Array(20).fill(2))];
    const odd = tested(samplesOf(all).throughput).slice(-20);
    expect(odd.filter(({ isInside }) => isInside)).toEqual([]);
  });
});

it('the margin leaves out the error that both points share', () => {
  const all = [...published('a', [0.7, 1]), ...published('b', [-1, -1.3])];
  expect(publishedErrors(all).margin).toBeCloseTo(Math.exp(0.3), 2);
});

describe('scoring', () => {
  const exact = recordsBy(() => 1);

  it('counts too slow like too fast, and keeps fitted points out of the median', () => {
    const points = scored(recordsBy(({ half }) => (half === 'fitted' ? 0.5 : 1)));
    expect(worstFactor(points)).toBe(2);
    expect(publishedErrors(points)).toMatchObject({ median: 0, throughput: 1 });
  });

  it('skips points without a record, and compares p99 where it is published', () => {
    const points = scored({ 'read-n2-2': exact['read-n2-2'] });
    expect(points).toMatchObject([{ name: 'read-n2-2', ratio: 1, tailRatio: 0.5 }]);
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
