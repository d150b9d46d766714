import { expect, test } from 'vitest';
import { placeLabels } from '../../src/report/charts/labelled-points.ts';
import { answerText } from '../../src/report/designs/answer.ts';
import { availabilityRange } from '../../src/report/designs/cells.ts';
import { findingLines } from '../../src/report/designs/findings.ts';
import { comparisonRows, purchaseRows } from '../../src/report/designs/table.ts';
import { reasonLines } from '../../src/report/designs/wording.ts';
import { sensitivityOf } from '../../src/studies/designs/advice/sensitivity.ts';
import { comparison, design } from '../report/design-fixtures.ts';

test('the answer does not rule out a design that is undecided', () => {
  const answer = (...statuses) =>
    answerText(comparison(statuses.map((status, i) => design(`d${i}`, status))));
  expect(answer('meets', 'misses')).toContain('the cheapest that meets');
  expect(answer('meets', 'undecided')).toContain('the cheapest that clearly meets');
  expect(answer('misses', 'misses')).toMatch(/^No design meets/);
  expect(answer('misses', 'undecided')).toContain('cannot tell');
});

test('a load without writes gets no promise about commits', () => {
  const designs = [
    design('lone', 'meets', { monthly: 50, recovery: 'with its host', lostCommits: null }),
    design('pair', 'meets', { lostCommits: null }),
  ];
  expect(answerText(comparison(designs))).toMatch(/choose `pair` .* fails over by itself\.$/);
});

test('a single server that waits for a new host is not recommended', () => {
  const designs = [
    design('lone', 'meets', { monthly: 50, servers: 1, disk: 'gp3' }),
    design('pair', 'meets', { servers: 2 }),
  ];
  expect(answerText(comparison(designs))).toContain('choose `pair`');
});

test('downtimes on both sides of two minutes differ in the table', () => {
  const designs = [105, 140].map((downtime) => design('d', 'meets', { downtime }));
  const [header, ...rows] = comparisonRows({ designs });
  expect(rows.map((row) => row[header.indexOf('downtime')])).toEqual(['105 s', '140 s']);
});

test('one line names the designs without backups', () => {
  const designs = [false, true, false].map((hasBackups, i) => {
    return { ...design(`d${i}`, 'meets', { hasBackups }), reason: null };
  });
  expect(reasonLines({ designs })).toEqual([expect.stringMatching(/no backups in `d0`, `d2`, so/)]);
});

test.each([
  [0.999457, 0.9999905, '99.94% to 99.999%'],
  [0.9712, 0.9968, '97% to 99.6%'],
  [0.9999012, 1, '99.99% to 99.9999%'],
])('an availability from %d to %d has one digit of downtime, rounded up', (least, most, text) => {
  expect(availabilityRange({ least, most })).toBe(text);
});

test('a region is shown only if a design is not in that of the question', () => {
  const headerWith = (region) =>
    purchaseRows({ region: 'us-east-1', designs: [design('d', 'meets', { region })] })[0];
  expect(headerWith('us-east-1')).not.toContain('region');
  expect(headerWith('us-east4')).toContain('region');
});

test('a service that resizes its servers shows their range', () => {
  const sizes = { least: 0.5, most: 8, unit: 'ACUs' };
  const [, row] = comparisonRows({ designs: [design('d', 'meets', { sizes })] });
  expect(row).toContain('1 × 0.5–8 ACUs');
});

test('the winner changes at the first step beyond the point where two bills cross', () => {
  const own = { monthly: 100, isSelfManaged: true };
  const designs = [design('flat', 'meets', own), design('metered', 'meets', { monthly: 60 })];
  // The bills are equal at 1.8 times the usage.
  const estimates = new Map([
    ['flat', () => 100],
    ['metered', ({ load = 1, mean = 1 }) => 10 + 50 * load * mean],
  ]);
  const compared = { meanShare: 0.25, workingSet: null, commitmentYears: 0 };
  const sensitivity = sensitivityOf({ designs }, estimates, compared);
  expect(findingLines(comparison(designs, { sensitivity, load: 500 }))).toEqual([
    '`flat` would probably replace `metered` as the cheapest at about ' +
      '1,000 transactions/s or at a mean load of 50% of the peak.',
  ]);
});

test.each([0, 3, 12])('no label covers another or a point, with points %i apart', (step) => {
  const spots = Array.from({ length: 16 }, (_, i) => [340 - step * i, 200 + step * (i % 3)]);
  const names = spots.map((_, i) => 'x'.repeat(4 + 2 * i));
  const labels = placeLabels(spots, names, { left: 50, top: 0, width: 330, height: 460 });
  const dots = spots.map(([left, top]) => ({ left, top, width: 1, height: 1 }));
  const covers = (a, b) =>
    Math.max(a.left, b.left) < Math.min(a.left + a.width, b.left + b.width) &&
    Math.max(a.top, b.top) < Math.min(a.top + a.height, b.top + b.height);
  const hidden = [...labels, ...dots].filter((b) => labels.some((a) => a !== b && covers(a, b)));
  expect(hidden).toEqual([]);
});
