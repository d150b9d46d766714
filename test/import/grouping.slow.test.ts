import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { lawSeed } from '../../scripts/shared/seeds.ts';
import { intervalsOf } from '../../src/import/live/watch.ts';
import { ambiguousGroups } from '../../src/import/statements/ambiguity.ts';
import { type Evidence, groupStatements } from '../../src/import/statements/grouping.ts';

/** Upper-case names write. Returns the transactions as `count: members`, with `*` for repeats. */
function grouped(calls: Record<string, number>, evidence: Partial<Evidence>): string[] {
  const statements = Object.entries(calls).map(([name, count]) => {
    return { name, sql: name, calls: count, writes: name !== name.toLowerCase() };
  });
  const groups = groupStatements(statements, { begins: null, transactions: null, ...evidence });
  groups.sort((a, b) => b.count - a.count);
  return groups.map(({ count, members }) => {
    const names = members.map(
      ({ statement, repeats }) => statement.name + (repeats === 1 ? '' : `*${repeats}`),
    );
    return `${count}: ${names.sort().join(' ')}`;
  });
}

describe('grouping statements into transactions', () => {
  test('joins equal counts, although a few transactions are in progress', () => {
    expect(grouped({ a: 1000, B: 999, C: 997, d: 4321 }, { begins: 1000 })).toEqual([
      '4321: d',
      '1000: B C a',
    ]);
  });

  test('repeats a statement that runs in a loop', () => {
    expect(grouped({ A: 500, b: 500, C: 1500, d: 1500 }, { begins: 500 })).toEqual([
      '500: A C*3 b d*3',
    ]);
  });

  test('gives a shared statement to both transactions', () => {
    const calls = { A: 700, b: 700, C: 230, d: 230, E: 930 };
    expect(grouped(calls, { begins: 930 })).toEqual(['700: A E b', '230: C E d']);
  });

  test('leaves autocommit statements apart when the server committed each one', () => {
    expect(grouped({ A: 800, B: 800 }, { transactions: 1610 })).toEqual(['800: A', '800: B']);
  });

  test('trusts the commit counter where BEGIN is undercounted', () => {
    expect(grouped({ A: 800, B: 800 }, { begins: 4, transactions: 810 })).toEqual(['800: A B']);
  });

  test('splits equal counts when BEGIN ran twice as often', () => {
    expect(grouped({ A: 300, B: 300 }, { begins: 600 })).toEqual(['300: A', '300: B']);
  });

  test('folds an optional statement in until the commits match', () => {
    expect(grouped({ A: 1000, b: 1000, C: 400 }, { begins: 1000, transactions: 1005 })).toEqual([
      '1000: A C*0.4 b',
    ]);
  });

  test('leaves two unlinked statements apart if chance explains their counts, and says so', () => {
    const statements = [500, 501, 9000].map((calls) => ({ sql: `${calls}`, calls, writes: true }));
    const evidence = { begins: 500, transactions: null };
    const groups = groupStatements(statements, evidence);
    expect(groups).toHaveLength(3);
    expect(ambiguousGroups(groups, evidence).map(({ count }) => count)).toEqual([500, 501]);
  });

  test('tells equal totals apart by their intervals', async () => {
    const arrivals = await fc.sample(fc.noBias(fc.integer({ min: 4, max: 16 })), {
      seed: 1,
      numRuns: 60,
    });
    const calls = arrivals.reduce((a, b) => a + b);
    const statements = [
      { sql: 'a', intervals: arrivals },
      { sql: 'b', intervals: arrivals },
      { sql: 'c', intervals: arrivals.toReversed() },
    ].map((each) => ({ ...each, calls, writes: true }));
    const evidence = { begins: calls, beginIntervals: arrivals, transactions: null };
    const groups = groupStatements(statements, evidence);
    expect(groups.map(({ isExplicit, members }) => [isExplicit, members.length])).toEqual([
      [true, 2],
      [false, 1],
    ]);
    expect(ambiguousGroups(groups, evidence)).toEqual([]);
  });

  test('takes intervals from an entry that is new, but not from one that was reset', () => {
    expect(intervalsOf([undefined, undefined, 1, 3, 3, 4, 6, 7, 9])).toEqual([
      0, 1, 2, 0, 1, 2, 1, 2,
    ]);
    expect(intervalsOf([5, 6, 7, 8, 1, 2, 3, 4, 5])).toBeUndefined();
  });

  test('keeps the calls of every statement, whatever the evidence', async () => {
    const statement = fc.record({
      calls: fc.oneof(fc.integer({ min: 1, max: 9000 }), fc.constantFrom(500, 501, 1000, 1500)),
      writes: fc.boolean(),
      sql: fc.string(),
    });
    const count = fc.option(fc.integer({ min: 1, max: 20_000 }));
    await fc.assert(
      fc.property(
        fc.array(statement, { maxLength: 12 }),
        count,
        count,
        (statements, begins, transactions) => {
          const groups = groupStatements(statements, { begins, transactions });
          for (const each of statements) {
            const calls = groups
              .flatMap(({ count, members }) =>
                members.filter((m) => m.statement === each).map((m) => m.repeats * count),
              )
              .reduce((sum, part) => sum + part, 0);
            expect(Math.abs(calls / each.calls - 1)).toBeLessThan(0.03);
          }
        },
      ),
      { seed: lawSeed(1), numRuns: 500 },
    );
  });
});
