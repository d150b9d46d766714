/** The shards and seeds of the scheduled run. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { lawSeed, lawSeeds, seedReporter } from '../../scripts/shared/seeds.ts';
import { ROOT } from '../../scripts/shared/source.ts';
import { readDurations, totalSeconds } from '../../scripts/tests/durations.ts';
import { testFiles } from '../../scripts/tests/files.ts';
import { LongestFirst } from '../../scripts/tests/recording.ts';

test.each([1, 3, 8])('%d shards have every file once, and similar durations', async (count) => {
  const found = testFiles().map((file) => ({ file, moduleId: join(ROOT, file) }));
  const shards = [];
  for (let index = 1; index <= count; index++) {
    const sequencer = new LongestFirst({ config: { shard: { index, count } } });
    // Each host finds the files in another order than the previous one.
    found.reverse();
    shards.push((await sequencer.shard(found)).map(({ file }) => file));
  }
  expect(shards.flat().sort()).toEqual(found.map(({ file }) => file).sort());
  const seconds = shards.map((files) => totalSeconds(readDurations(), files));
  expect(Math.max(...seconds) / Math.min(...seconds)).toBeLessThan(1.05);
});

test('the laws keep their seeds unless a new one is given', () => {
  expect(lawSeeds(3, {})).toEqual([1, 2, 3]);
  expect(lawSeeds(3, { PGHERD_TEST_SEED: '4710' })).toEqual([4711, 4712, 4713]);
});

test.each(['new', '-1', '1.5', '1234567890'])('the seed %s is rejected', (seed) => {
  expect(() => lawSeed(1, { PGHERD_TEST_SEED: seed })).toThrow(`PGHERD_TEST_SEED is "${seed}"`);
});

test('a new seed is printed with the command that repeats each failure', () => {
  const linesOf = (env) => {
    const lines = [];
    seedReporter(env, (line) => lines.push(line)).onTestRunEnd([
      { relativeModuleId: 'test/good.test.ts', ok: () => true },
      { relativeModuleId: 'test/bad.test.ts', ok: () => false },
    ]);
    return lines;
  };
  expect(linesOf({})).toEqual([]);
  expect(linesOf({ EXHAUSTIVE: '1', PGHERD_TEST_SEED: '7' })).toEqual([
    'The laws added 7 to their seeds.',
    'To repeat a failure: EXHAUSTIVE=1 PGHERD_TEST_SEED=7 npx vitest run test/bad.test.ts',
  ]);
});
