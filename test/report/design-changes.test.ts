import { expect, test } from 'vitest';
import { differenceOf } from '../../src/report/designs/changes/difference.ts';
import { designHeadline, writtenHeadline } from '../../src/report/designs/changes/headline.ts';
import { comparison, design, verdictOnToday } from './design-fixtures.ts';

const exactly = (worst) => (worst === null ? null : { least: worst, typical: worst, worst });
const loss = (kind, down, lost, more = {}) => ({
  ...{ loss: kind, part: 'p', site: null, hasPrimary: true, method: 'failover', affected: [] },
  ...{ downtime: exactly(down), lostSeconds: exactly(lost), canLoseCommits: lost !== 0 },
  ...{ basis: { downtime: 'simulated', lostSeconds: 'simulated' }, ...more },
});
const group = (name, p99, more = {}) => ({
  ...{ name, load: 1, latency: { p50: p99, p99 }, samples: 1000, read: null, write: null },
  ...more,
});
const file = (name, figures = {}, status = 'meets') => ({
  ...{ name, status, reason: 'is too slow', checks: [] },
  figures: {
    ...{ monthly: 1000, cpuUtilization: 0.2, question: { load: 100 }, siteCut: null },
    ...{ clientGroups: [], losses: [], ownSites: [], missingPrices: ['price'], ...figures },
  },
});
/** Returns what the headline says of the second of two files. */
const changeOf = (before, after, status = 'meets') =>
  writtenHeadline({ designs: [file('a', before), file('b', after, status)] })[1];

test.each([
  [{ value: 12 }, null],
  [{ value: 15 }, { direction: 'rise', isCertain: false }],
  [{ value: 20 }, { direction: 'rise', isCertain: true }],
  [
    { value: 20, doubt: 2 },
    { direction: 'rise', isCertain: false },
  ],
  [{ value: 0 }, { direction: 'fall', isCertain: true }],
  [
    { value: 1, isLowerBound: true },
    { direction: 'fall', isCertain: false },
  ],
  [
    { value: 10, isLowerBound: true },
    { direction: 'rise', isCertain: false },
  ],
])('from 10 to %j is %j, and the way back is its mirror', (figure, expected) => {
  const [before, after] = [
    { value: 10, text: 'a' },
    { ...figure, text: 'b' },
  ];
  expect(differenceOf(before, after)).toEqual(expected);
  expect(differenceOf(after, before)).toEqual(
    expected && { ...expected, direction: expected.direction === 'rise' ? 'fall' : 'rise' },
  );
});

test('a change names its price, the group that gains, and what stays the same', () => {
  const having = (p99) => ({ clientGroups: [group('app', 0.01), group('sydney', p99)] });
  expect(changeOf(having(2.7), { ...having(0.008), monthly: 2429 })).toContain(
    'It costs $1,429 a month more than `a`. The p99 of `sydney` falls from 2.70 s to 8 ms. ' +
      'Otherwise, latency stays about the same.',
  );
});

test('reads and writes of one group are compared apart', () => {
  const having = (p99) => {
    const kinds = { read: { p99, samples: 500 }, write: { p99: 3, samples: 500 } };
    return { clientGroups: [group('app', 3, kinds)] };
  };
  expect(changeOf(having(2), having(0.01))).toMatch(/`app`’s reads falls .* Otherwise, latency/);
});

test.each([
  [{}, 'rises'],
  [{ samples: 20 }, 'may rise'],
  [{ slowdown: 1.5 }, 'may rise'],
])('twice the latency, measured with %j, %s', (more, verb) => {
  const [before, after] = [group('app', 0.01), group('app', 0.02, more)];
  expect(changeOf({ clientGroups: [before] }, { clientGroups: [after] })).toContain(`${verb} from`);
});

test('nothing is said of failures that were not run, or of the latency of an overload', () => {
  const before = { clientGroups: [group('app', 0.01)], losses: [loss('host', 30, 0)] };
  const text = changeOf(before, { clientGroups: [group('app', 9)] }, 'overloaded');
  expect(text).toMatch(/It costs about the same as `a`\.$/);
});

test('another load is named, and an unknown price is not compared', () => {
  expect(changeOf({}, { question: { load: 200 }, monthly: null })).toMatch(
    /has no price to compare .* load is 200 .* instead of 100 .* set `price`/,
  );
});

test.each([
  [loss('host', 30, 0), loss('host', 35, 0), 'Recovery stays about the same'],
  [loss('host', 30, 0.1), loss('host', 30, 0), 'lost data falls from under 1 s to none'],
  [loss('host', null, null), loss('host', 30, 0), 'now recovers within 30 s, with no lost data'],
  [loss('host', 30, 0), loss('host', null, null), 'no longer recovers'],
  [
    loss('host', 30, 0),
    loss('host', 120, 0, { basis: { downtime: 'vendor' } }),
    'rises from 30 s to the vendor’s 120 s',
  ],
  [
    loss('host', 30, 0),
    loss('host', 30, 0, { hasPrimary: false }),
    'If another part is lost, downtime rises from none to 30 s',
  ],
])('a change of recovery is stated (%#)', (before, after, expected) => {
  expect(changeOf({ losses: [before] }, { losses: [after] })).toContain(expected);
});

test('a group that a loss now spares is named, and equal losses share a sentence', () => {
  const having = (...names) => {
    const affected = names.map((name) => ({ group: name, downtime: exactly(60) }));
    const losses = ['host', 'zone'].map((kind) => loss(kind, 60, 0, { affected }));
    return { clientGroups: [group('app', 1), group('bi', 1)], losses };
  };
  expect(changeOf(having('app', 'bi'), having('app'))).toContain(
    'If the primary or its zone is lost, the downtime of `bi` falls from 60 s to none.',
  );
});

const designs = [
  design('first', 'meets'),
  design('slow', 'misses', { monthly: 40, isSelfManaged: true }),
  design('last', 'meets', { monthly: 300 }),
];
const today = { design: 'first', machine: 'old', monthly: 200 };

test.each([
  [{}, [/^`slow` .* \$60 .* less than `first` before staff, and misses/, /^`last` .* `first`\./]],
  [{ service: 'last' }, [/^`first` .* \$200 .* less than `last`/, /^`slow` .* than `last`/]],
  [
    { today, todaysVerdict: verdictOnToday({ objection: 'it is busy' }) },
    [/^`first` .* today’s server, and meets/, /^`slow`/, /^`last`/, /today’s server are estimates/],
  ],
  [{ isNamed: false }, []],
])('named designs keep their order and face the right reference (%#)', (more, expected) => {
  expect(designHeadline(comparison(designs, more), null)).toEqual(
    expected.map((each) => expect.stringMatching(each)),
  );
});

test('a change states a peak that is no longer carried, and a group that loses', () => {
  const having = (down, more) => ({
    clientGroups: [group('app', 1), group('reports', 1)],
    losses: [loss('host', down, 0, more)],
  });
  expect(changeOf(having(30, { carriesPeak: true }), having(30, { carriesPeak: false }))).toContain(
    'the rest no longer carries the peak',
  );
  const affecting = (...names) => ({ affected: names.map((each) => ({ group: each })) });
  expect(changeOf(having(1800, affecting('app')), having(40, affecting('app', 'reports')))).toMatch(
    /downtime falls .* the downtime of `reports` rises from none/,
  );
});
