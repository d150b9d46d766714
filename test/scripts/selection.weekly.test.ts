/** The files that `npm run test:for` chooses in this checkout. */
import { expect, test } from 'vitest';
import { pathsUnder } from '../../scripts/shared/source.ts';
import { readDurations, secondsOf, totalSeconds, WORKERS } from '../../scripts/tests/durations.ts';
import { testFiles, testsFor } from '../../scripts/tests/files.ts';
import { selectFor } from '../../scripts/tests/selection.ts';

const [FILES, DURATIONS] = [testFiles(), readDurations()];
const TEN_MINUTES = 600;

test('every file of the source gets tests, which take ten minutes at most', () => {
  const paths = pathsUnder('src');
  expect(paths.filter((path) => /\.(css|md)$/.test(path)).length).toBeGreaterThan(0);
  const faulty = paths.filter((path) => {
    const { chosen, seconds } = selectFor(FILES, [path], DURATIONS);
    const longest = Math.max(...chosen.map((file) => secondsOf(DURATIONS, file)));
    const least = Math.max(longest, totalSeconds(DURATIONS, chosen) / WORKERS);
    return chosen.length === 0 || seconds < least || seconds > TEN_MINUTES;
  });
  expect(faulty).toEqual([]);
});

test('each path keeps its nearest file, and the files that do not fit are named', () => {
  const paths = ['src/ha/patroni', 'src/benchmark/names.ts'];
  // Each worker has time for only one such file.
  const durations = Object.fromEntries(FILES.map((file) => [file, 400]));
  const { chosen, leftOut } = selectFor(FILES, paths, durations);
  expect(chosen).toEqual([
    expect.stringMatching(/^test\/ha\/patroni\b/),
    'test/benchmark/names.test.ts',
  ]);
  const related = new Set(paths.flatMap((path) => testsFor(FILES, path)));
  expect([...chosen, ...leftOut].sort()).toEqual([...related].sort());
});
