/** The rules of every search, against a twin that tries everything and takes the cheapest. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { SUSTAINED } from '../../src/studies/choose/implied.ts';
import { choose, type Evidence, meaningOf, nearestOf } from '../../src/studies/choose/next.ts';

const PASS = { isOverloaded: false, missed: [], excess: 0, isOpen: false };
const missBy = (left: number) => ({ missed: [{ text: 'a < 1', left, right: 1, holds: false }] });

/** What the screening and the confirmation of each kind of machine show. */
const KINDS = {
  good: [{}, {}],
  unlucky: [missBy(1.2), {}],
  busyAtFirst: [{ excess: 1.05 }, {}],
  quiet: [{ isOpen: true }, {}],
  slow: [missBy(1.3), missBy(1.3)],
  narrow: [missBy(1.1), missBy(1.1)],
  thin: [{ excess: 1.05 }, { excess: 1.05 }],
  busy: [{ excess: 1.5 }, { excess: 1.5 }],
  overloaded: [{ isOverloaded: true }, { isOverloaded: true }],
  idle: [{ isOpen: true }, { isOpen: true }],
  stalling: [{}, missBy(3)],
  fragile: [{}, { failsAfterLoss: true }],
};
type Kind = keyof typeof KINDS;
const PASSING: Kind[] = ['good', 'unlucky', 'busyAtFirst', 'quiet'];
const FAILING = (Object.keys(KINDS) as Kind[]).filter((each) => !PASSING.includes(each));

const rank = (some: readonly number[]) => some.toSorted((a, b) => a - b);

interface Estimator {
  /** The machines that it expects to pass. */
  liked?: number[];
  /** Whether it has no explanation for any miss. */
  isBlind?: boolean;
  /** Whether a miss rules out all cheaper machines. */
  isMonotonic?: boolean;
  /** Whether it lists nothing but its favourite until a machine has passed. */
  isLazy?: boolean;
  mostTries?: number;
}

/** A machine is its index in `kinds`, which is also its price. */
async function search(kinds: Kind[], estimator: Estimator = {}) {
  const { liked = [], isBlind = false, isMonotonic, isLazy, mostTries = Infinity } = estimator;
  const trials = new Map<number, Evidence & { candidate: number }>();
  const asked: string[] = [];
  const candidates = {
    rank,
    mostTries,
    rivals(best?: number) {
      const failed = [...trials.keys()].filter((each) => each < (best ?? Infinity));
      const least = isMonotonic ? Math.max(-1, ...failed) : -1;
      const all = [...kinds.keys()].slice(least + 1, best).filter((each) => !trials.has(each));
      const favourite = all.find((each) => liked.includes(each));
      const isShort = isLazy && best === undefined;
      return { rivals: isShort ? all.filter((each) => each === favourite) : all, favourite };
    },
    larger: (tried: number) => (isLazy ? tried + 1 : undefined),
    ample: () => (isLazy ? kinds.length - 1 : undefined),
  };
  const found = await choose(
    () => [candidates, [...trials.values()]],
    async (candidate, depth) => {
      expect(asked).not.toContain(`${depth} ${candidate}`);
      asked.push(`${depth} ${candidate}`);
      const shown = KINDS[kinds[candidate]][Number(depth === 'confirm')];
      trials.set(candidate, { ...PASS, ...shown, candidate, depth, isExpected: isBlind });
    },
  );
  return { ...found, asked, screened: trials.size };
}

const naive = (kinds: Kind[]) => [...kinds.keys()].find((each) => PASSING.includes(kinds[each]));

const some = (kinds: Kind[]) => fc.array(fc.constantFrom(...kinds), { maxLength: 30, size: 'max' });
const ANY = some([...FAILING, ...FAILING, ...PASSING]);
const LIKED = fc.array(fc.nat(30));

test('finds what the twin finds, whatever the estimator likes', () =>
  fc.assert(
    fc.asyncProperty(ANY, LIKED, async (kinds, liked) => {
      const { chosen, gaveUp } = await search(kinds, { liked });
      expect([chosen, gaveUp]).toEqual([naive(kinds), false]);
    }),
  ));

test('does so after unexplained misses too, if larger machines are never worse', () =>
  fc.assert(
    fc.asyncProperty(some(FAILING), some(PASSING), LIKED, async (small, large, liked) => {
      const kinds = [...small, ...large];
      expect((await search(kinds, { liked, isBlind: true })).chosen).toBe(naive(kinds));
    }),
  ));

test('keeps its limit, chooses only a confirmed pass, and says if that may not be the best', () =>
  fc.assert(
    fc.asyncProperty(ANY, LIKED, fc.nat(6), async (kinds, liked, mostTries) => {
      const { chosen, gaveUp, asked, screened } = await search(kinds, { liked, mostTries });
      expect(screened).toBeLessThanOrEqual(mostTries);
      if (!gaveUp) expect(chosen).toBe(naive(kinds));
      if (chosen === undefined) return;
      expect(PASSING).toContain(kinds[chosen]);
      expect(asked).toContain(`confirm ${chosen}`);
    }),
  ));

const ladder = (small: Kind, count: number): Kind[] =>
  Array.from({ length: 40 }, (_, size) => (size < count ? small : 'good'));

test.each([0, 1, 17, 38])('finds machine %d of 40 in few tries by a wrong estimate', async (n) => {
  for (const liked of [[...Array(40).keys()], [39]]) {
    const found = await search(ladder('slow', n), { liked, isMonotonic: true, mostTries: 16 });
    expect(found).toMatchObject({ chosen: n, gaveUp: false });
  }
});

test.each([
  ['a right estimate', 'slow', 0, 's0 c0'],
  ['a clear miss', 'slow', 9, 's0 s39 s19 s9 s4 s6 s7 s8 c9'],
  ['a narrow miss', 'narrow', 1, 's0 c0 s1 c1'],
  ['a miss that screenings overlook', 'stalling', 38, 's0 c0 s39 c39 s19 c19 s29 c29'],
] as const)('a short list after %s', async (_, small, count, expected) => {
  const estimator = { liked: [0], isBlind: true, isLazy: true, mostTries: count === 38 ? 4 : 8 };
  const { asked } = await search(ladder(small, count), estimator);
  expect(asked.map((each) => each.replace(/\B\w* /, '')).join(' ')).toBe(expected);
});

test('a near miss is in doubt only after a screening', () => {
  const meanings = (kind: Kind) =>
    (['screen', 'confirm'] as const).map((depth) =>
      meaningOf({ ...PASS, ...KINDS[kind][0], depth }),
    );
  expect(meanings('narrow')).toEqual(['inconclusive', 'missed']);
  expect(meanings('thin')).toEqual(['inconclusive', 'thin']);
  expect(meanings('idle')).toEqual(['inconclusive', 'undecided']);
  expect(meanings('slow')).toEqual(['missed', 'missed']);
});

test.each<[Kind[], number, number]>([
  [['overloaded', 'slow', 'narrow'], 2, 1],
  [['slow', 'fragile', 'busy', 'thin', 'thin'], 3, 3],
  [['overloaded', 'overloaded'], 0, 0],
])('the nearest of %j is %d, or %d if the size of a miss does not count', (kinds, ...expected) => {
  const trials = kinds.map((kind, candidate) => {
    return { ...PASS, ...KINDS[kind][1], candidate, depth: 'confirm' as const };
  });
  expect([true, false].map((weighs) => nearestOf(rank, trials, weighs))).toEqual(expected);
});

test('of saturated candidates, the nearest is the one that carries the most', () => {
  const trials = [400, 950].map((tps, candidate) => {
    const missed = [
      { text: 'throughput.tps >= 1000', left: tps, right: 1000, holds: false },
      { text: SUSTAINED, left: 1, right: 0, holds: false },
    ];
    return { ...PASS, isOverloaded: true, missed, candidate, depth: 'screen' as const };
  });
  expect(nearestOf(rank, trials, true)).toBe(1);
});
