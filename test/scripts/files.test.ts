/** The kinds of test file, and the files that test a path. */
import { expect, test } from 'vitest';
import { importReader, kindOf, nearestFirst, testsFor } from '../../scripts/tests/files.ts';

const TEXTS = {
  'test/docs.weekly.test.ts': '',
  'test/cli/size.test.ts':
    "import { a } from '../../src/ha/raft-like/log.ts';\nimport { b } from '../../src/parts/b.ts';",
  'test/cli/run.slow.test.ts': "import {\n  a,\n} from '../../src/ha/raft/log.ts';",
  'test/ha/agents.test.ts': "import { a } from '../helpers/cluster.ts';",
  'test/ha/raft/snapshots/size.test.ts': '',
  'test/ha/raft/votes.weekly.test.ts': '',
  'test/scripts/release.test.ts': "import { a } from '../../scripts/release/steps.ts';",
};
const FILES = Object.keys(TEXTS);
const [DOCS, SIZE, RUN, AGENTS, SNAPSHOTS, VOTES, RELEASE] = FILES;
const importsOf = importReader((file) => TEXTS[file]);

test('the end of its name gives the kind of a file', () => {
  const files = ['a.test.ts', 'a.slow.test.ts', 'a.weekly.test.ts', 'slow/weekly.test.ts'];
  expect(files.map(kindOf)).toEqual(['fast', 'slow', 'weekly', 'fast']);
});

test.each([
  ['src/ha/raft', 'its mirror and its importers', [RUN, SNAPSHOTS, VOTES]],
  ['src/ha/raft/log.ts', 'the mirror of its folder and its importers', [RUN, VOTES]],
  ['src/ha/raft/node.ts', 'the mirror of its folder', [VOTES]],
  ['src/ha/etcd/leases', 'the nearest mirrored folder', [AGENTS]],
  ['src', 'everything', FILES],
  ['test/ha', 'the files in it', [AGENTS, SNAPSHOTS, VOTES]],
  [VOTES, 'itself', [VOTES]],
  ['test/helpers/cluster.ts', 'its importers', [AGENTS]],
  ['scripts/release/steps.ts', 'its importers', [RELEASE]],
  ['docs', 'the file of that name', [DOCS]],
  ['src/parts/unused.css', 'the importers of its folder', [SIZE]],
  ['src/unused/a.ts', 'everything', FILES],
  ['LICENSE', 'nothing', []],
])('%s is tested by %s', (path, _, expected) => {
  expect(testsFor(FILES, path, importsOf)).toEqual(expected);
});

test('the mirror is nearest to a source file, then its importers, then the folders around', () => {
  const order = nearestFirst(FILES, 'src/ha/raft/log.ts', importsOf);
  expect(order).toEqual([VOTES, RUN, SNAPSHOTS, AGENTS, DOCS, SIZE, RELEASE]);
});

test('a README of the source is tested by the checks of the whole checkout', () => {
  const files = [...FILES, 'test/links.test.ts'];
  expect(testsFor(files, 'src/ha/README.md', importsOf)).toEqual(['test/links.test.ts']);
});

test('a namesake is nearer than the rest of the mirror', () => {
  const files = ['test/ha/agents.test.ts', 'test/ha/leases.slow.test.ts'];
  expect(nearestFirst(files, 'src/ha/leases.ts', () => [])).toEqual([files[1], files[0]]);
});
