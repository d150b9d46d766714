/** The rule by which expensive cases are divided into shares. */
import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { pathsUnder, ROOT } from '../../scripts/shared/source.ts';
import { sampleOf, shareOf } from '../../scripts/tests/sample.ts';

const sum = (values) => values.reduce((total, each) => total + each, 0);

describe('shares', () => {
  const costs = fc.array(fc.integer({ min: 1, max: 1000 }), { maxLength: 60 });
  const forAll = (check) =>
    fc.assert(
      fc.property(costs, fc.integer({ min: 1, max: 8 }), (all, count) => {
        const cases = all.map((cost, index) => ({ cost, index }));
        const shares = Array.from({ length: count }, (_, i) =>
          shareOf(cases, count, i, ({ cost }) => cost),
        );
        check(cases, shares);
      }),
      { seed: 1 },
    );

  test('the shares have every case exactly once', async () => {
    await forAll((cases, shares) =>
      expect(shares.flat().sort((a, b) => a.index - b.index)).toEqual(cases),
    );
  });

  test('two shares differ by at most the cost of one case', async () => {
    await forAll((cases, shares) => {
      const totals = shares.map((share) => sum(share.map(({ cost }) => cost)));
      const costliest = Math.max(0, ...cases.map(({ cost }) => cost));
      expect(Math.max(...totals) - Math.min(...totals)).toBeLessThanOrEqual(costliest);
    });
  });

  test('cases of equal cost are dealt in turn', () => {
    const shares = [0, 1, 2].map((index) => shareOf([...'abcdefg'], 3, index).join(''));
    expect(shares).toEqual(['adg', 'be', 'cf']);
  });

  test('a sample that could be empty is an error', () => {
    expect(() => sampleOf([1, 2], 3)).toThrow('2 cases cannot fill 3 samples');
  });
});

describe('every case can be reached', () => {
  const tests = pathsUnder('test')
    .filter((path) => path.endsWith('.test.ts'))
    .map((path) => ({ path, text: readFileSync(join(ROOT, path), 'utf8') }));

  test('no test runs only in an exhaustive run', () => {
    const gated = tests.filter(({ text }) => /(runIf|skipIf)\(!?EXHAUSTIVE/.test(text));
    expect(gated.map(({ path }) => path)).toEqual([]);
  });

  test('every folder of bundled scenarios has its test file', () => {
    const folders = readdirSync(join(ROOT, 'scenarios'), { recursive: true })
      .filter((file) => file.endsWith('.yaml'))
      .map((file) => dirname(file));
    const isJudged = (folder) =>
      tests.some(({ text }) => text.includes(`judgeFolder('${folder}')`));
    expect([...new Set(folders)].filter((folder) => !isJudged(folder))).toEqual([]);
  });
});
