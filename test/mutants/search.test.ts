/** The search, against suites whose catches are known. */
import { describe, expect, test } from 'vitest';
import { Watch } from '../../scripts/mutants/copy.ts';
import { isCountedFailure, isCountedFile } from '../../scripts/mutants/counted.ts';
import { reportOf } from '../../scripts/mutants/report.ts';
import { noProgress, Search } from '../../scripts/mutants/search.ts';

const FILES = Array.from({ length: 60 }, (_, i) => `file${i}`);
const IDS = [...'abcdefgh'];

/** Searches a suite in which `fails(file, planted, files)` decides, in at most `most` runs. */
async function search(fails, { progress = noProgress(), most = 200, ids = IDS, jobs = 2 } = {}) {
  const runs = [];
  const run = async (files, planted) => {
    if (runs.push(files) > most) throw new Error('interrupted');
    const at = files.findIndex((file) => fails(file, planted, files));
    const failure = at < 0 ? null : { file: files[at], test: 'a test' };
    return { passed: at < 0 ? files : files.slice(0, at), failure, reached: planted };
  };
  const suite = { files: FILES, secondsOf: () => 4, nearest: () => FILES, run, onProgress() {} };
  await new Search(ids, suite, progress).finish(jobs);
  const caught = ids.flatMap((id) => {
    const { caughtBy } = progress.mistakes[id];
    return caughtBy ? [[id, caughtBy.file]] : [];
  });
  return { caught: Object.fromEntries(caught), progress, filesRun: runs.flat().length };
}

const CATCHES = { a: 'file0', c: 'file30', d: 'file30', h: 'file59' };
const catching = (file, planted) => planted.some((id) => CATCHES[id] === file);

describe('the search', () => {
  test.each([1, 2, 5])('finds every catch with %i jobs, and tries all files', async (jobs) => {
    const { caught, progress, filesRun } = await search(catching, { jobs });
    expect(caught).toEqual(CATCHES);
    const { alone, grouped } = progress.mistakes.b;
    expect([...alone, ...grouped].sort()).toEqual([...FILES].sort());
    expect(filesRun).toBeLessThan((IDS.length * FILES.length) / 2);
  });

  test('counts neither a file that always fails nor mistakes that fail only together', async () => {
    const { caught, progress } = await search(
      (file, planted) =>
        file === 'file20' ||
        (file === 'file40' && planted.includes('b') && planted.includes('g')) ||
        catching(file, planted),
    );
    expect(caught).toEqual(CATCHES);
    expect(progress.unsound.map(({ file }) => file)).toEqual(['file20']);
  });

  test('does not count a file that fails only in a process that has run other files', async () => {
    const { caught, progress } = await search(
      (file, _, files) => file === 'file1' && files.indexOf(file) > 0,
    );
    expect(caught).toEqual({});
    expect(progress.mistakes.a.alone).toContain('file1');
  });

  test('resumes after an interruption, and repeats nothing once it is finished', async () => {
    const first = noProgress();
    await expect(search(catching, { progress: first, most: 12, jobs: 1 })).rejects.toThrow();
    const progress = JSON.parse(JSON.stringify(first));
    expect((await search(catching, { progress })).caught).toEqual(CATCHES);
    expect((await search(catching, { progress, ids: IDS.slice(1) })).filesRun).toBe(0);
  });

  test('admits that a mistake which another one hides survived only in a group', async () => {
    const hidden = (file, planted) =>
      file === 'file9' && planted.includes('a') && !planted.includes('b');
    const { progress } = await search(hidden);
    const location = { start: { line: 6 } };
    const mistake = { id: 'a', path: 'src/x.ts', location, original: 'x', replacement: '!x' };
    expect(reportOf([mistake], progress, 0)).toMatch(
      /src\/x\.ts:7 {2}x {2}→ {2}!x\n.*2 files alone and 58 in a group.*0 of 1.*lower bound/s,
    );
  });
});

test('a file that does not end has hung or died, and no later file passes', () => {
  const [hung, died] = [new Watch(() => 5), new Watch(() => 5)];
  hung.receive({ kind: 'started', file: 'a' });
  expect([hung.isOverdue(4), hung.isOverdue(1)]).toEqual([false, true]);
  expect(hung.end()).toMatchObject({ passed: [], failure: { file: 'a', isHang: true } });
  for (const event of ['started a', 'ended a', 'started b', 'started c', 'ended c']) {
    const [kind, file] = event.split(' ');
    died.receive({ kind, file });
  }
  expect(died.end()).toEqual({ passed: ['a'], failure: { file: 'b', test: 'its process dies' } });
});

test('digests, snapshots and recorded output catch nothing', () => {
  const files = ['bench/budgets.slow', 'guides/guides', 'tidy.slow', 'validation/accuracy.slow'];
  expect(files.filter((name) => isCountedFile(`test/${name}.test.ts`))).toEqual([files[3]]);
  expect(isCountedFailure('a commit', 'Snapshot `a commit 1` mismatched')).toBe(false);
  expect(isCountedFailure('a run', "expected '0123456789abcdef' to be 'x'")).toBe(false);
  expect(isCountedFailure('keeps its digest', 'expected [] to equal []')).toBe(false);
  expect(isCountedFailure('a share', 'expected 0.1234567890123456 to be 1')).toBe(true);
});
