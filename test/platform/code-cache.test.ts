import {
  chmodSync,
  chownSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { CachedScript } from '../../src/platform/code-cache.ts';
import { temporaryFolder } from '../helpers/folder.ts';

const root = temporaryFolder();

/** Returns a new script that answers 1, with the means to change it and to reach its cache. */
function setUp() {
  const own = mkdtempSync(join(root, 'case-'));
  const [file, folder] = [join(own, 'program.js'), join(own, 'code')];
  const write = (answer) => writeFileSync(file, `// ${answer}\n(() => ${answer})`);
  write(1);
  const run = (parts = ['run']) => {
    const compiled = new CachedScript(file, folder);
    const answer = compiled.script.runInThisContext()();
    compiled.save(parts);
    return [answer, compiled.isFromCache];
  };
  const entries = () => readdirSync(folder).map((name) => join(folder, name));
  return { file, folder, write, run, entries };
}

test('the second start uses the code of the first', () => {
  const { run } = setUp();
  expect([run(), run()]).toEqual([
    [1, false],
    [1, true],
  ]);
});

test('another build of the same length does not run the former code', () => {
  const { run, write } = setUp();
  run();
  write(2);
  expect(run()).toEqual([2, false]);
});

test.each([
  ['is empty', () => Buffer.alloc(0)],
  ['is cut short', (bytes) => bytes.subarray(0, -16)],
  ['has a changed byte', (bytes) => bytes.map((byte, i) => byte ^ +(i === bytes.length - 40))],
])('an entry that %s is ignored and replaced', (_, damage) => {
  const { run, entries } = setUp();
  run();
  const [entry] = entries();
  writeFileSync(entry, damage(readFileSync(entry)));
  expect([run(), run()]).toEqual([
    [1, false],
    [1, true],
  ]);
});

test.runIf(process.geteuid?.() === 0)("another user's entry is ignored", () => {
  const { run, entries } = setUp();
  run();
  chownSync(entries()[0], 12345, 12345);
  expect(run()).toEqual([1, false]);
});

test.each([0o664, 0o646])('an entry with mode %o, which others can write, is replaced', (mode) => {
  const { run, entries } = setUp();
  run();
  chmodSync(entries()[0], mode);
  expect([run(), run()]).toEqual([
    [1, false],
    [1, true],
  ]);
});

test('the entry of another build is not run under the name of this one', () => {
  const { run, write, entries } = setUp();
  run();
  const [former] = entries();
  write(2);
  run();
  renameSync(
    former,
    entries().find((each) => each !== former),
  );
  expect(run()).toEqual([2, false]);
});

test('a link in place of an entry is not written through', () => {
  const { run, file, entries } = setUp();
  run();
  const [entry] = entries();
  const notes = `${file}.txt`;
  writeFileSync(notes, 'mine');
  rmSync(entry);
  symlinkSync(notes, entry);
  run();
  expect(readFileSync(notes, 'utf8')).toBe('mine');
});

test('the other files of a shared folder are kept', () => {
  const { run, write, folder, entries } = setUp();
  run();
  const others = ['a.txt', 'node-notes', 'node-20.1.0', '.b.1.tmp'].map((name) =>
    join(folder, name),
  );
  for (const path of others) writeFileSync(path, 'mine');
  for (let build = 2; build < 9; build++) {
    write(build);
    run();
  }
  expect(entries()).toEqual(expect.arrayContaining(others));
  expect(entries()).toHaveLength(4 + others.length);
});

test('only a new kind of work writes the entry again', () => {
  const { run, entries } = setUp();
  const inodeAfter = (parts) => run(parts) && statSync(entries()[0]).ino;
  const [first, same, other, former] = [['run'], ['run'], ['list'], ['run']].map(inodeAfter);
  expect([same === first, other === same, former === other]).toEqual([true, false, true]);
});

test('the entries of former builds do not pile up', () => {
  const { run, write, entries } = setUp();
  for (let build = 1; build < 10; build++) {
    write(build);
    run();
  }
  expect(entries().length).toBeLessThan(5);
});

test('a folder that cannot be created only turns the cache off', () => {
  const { run, folder } = setUp();
  writeFileSync(folder, '');
  expect([run(), run()]).toEqual([
    [1, false],
    [1, false],
  ]);
});
