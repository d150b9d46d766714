/** The test files of the checkout, their kinds, and which of them test a given path. */
import { readFileSync } from 'node:fs';
import { dirname, extname, join, relative } from 'node:path';
import { pathsUnder, ROOT } from '../shared/source.ts';

/** Fast and slow files run on every commit. Weekly files also run before a release. */
export const KINDS = ['fast', 'slow', 'weekly'] as const;

/** Returns the paths that a test file imports. */
type Imports = (file: string) => readonly string[];

/** Returns a function that reads each file only once. */
export function importReader(textOf: (file: string) => string): Imports {
  const known = new Map<string, string[]>();
  return (file) => {
    const paths =
      known.get(file) ??
      [...textOf(file).matchAll(/ from '(\.[^']+)';$/gm)].map(([, name]) =>
        join(file, '..', name!),
      );
    known.set(file, paths);
    return paths;
  };
}

const readImports = importReader((file) => readFileSync(join(ROOT, file), 'utf8'));

export function testFiles(): string[] {
  return pathsUnder('test').filter((path) => path.endsWith('.test.ts'));
}

/** Returns the kind of a test file, which says when it runs. Only its name decides. */
export function kindOf(file: string): (typeof KINDS)[number] {
  if (file.endsWith('.weekly.test.ts')) return 'weekly';
  return file.endsWith('.slow.test.ts') ? 'slow' : 'fast';
}

/** Returns the test files that CI runs on every commit. */
export function everyCommitFiles(): string[] {
  return testFiles().filter((file) => kindOf(file) !== 'weekly');
}

/**
 * Returns all `files`, with those nearest to the source file or folder `path` first: its namesakes,
 * the folder that mirrors it, the files that import it, and then the rest by the folders that they
 * share with the mirror.
 */
export function nearestFirst(
  files: readonly string[],
  path: string,
  importsOf = readImports,
): string[] {
  const mirror = mirrorOf(extname(path) ? dirname(path) : path);
  const isNamesake = namesakeTest(path);
  const distanceOf = (file: string): number => {
    if (isNamesake(file)) return 0;
    if (dirname(file) === mirror) return 1;
    if (importsOf(file).some((each) => isWithin(each, path))) return 2;
    const steps = relative(mirror, dirname(file)).split('/');
    return 3 + steps.filter((step) => step === '..').length;
  };
  const distances = new Map(files.map((file) => [file, distanceOf(file)]));
  return [...files].sort((a, b) => distances.get(a)! - distances.get(b)!);
}

/**
 * Returns the `files` that test a change of `path`, which is a file or a folder: those that mirror
 * it, and those that import from it. If none mirrors a path of the source or the tests, the files
 * of the nearest mirrored folder around it take their place. A path of the source that still has
 * none gets the files of its folder.
 */
export function testsFor(
  files: readonly string[],
  path: string,
  importsOf = readImports,
): string[] {
  if (files.includes(path)) return [path];
  // The files at the top check the links, paths and examples of the source's documents.
  if (/^src\/.*\.md$/.test(path))
    return files.filter((file) => dirname(file) === 'test' && kindOf(file) !== 'weekly');

  const mirror = mirrorOf(path);
  const inside = files.filter((file) => isWithin(file, mirror));
  const around =
    inside.length === 0 && /^(src|test)\//.test(path) ? filesAround(files, mirror) : [];

  const mirroring = new Set([...inside, ...around, ...files.filter(namesakeTest(path))]);
  const found = files.filter(
    (file) => mirroring.has(file) || importsOf(file).some((each) => isWithin(each, path)),
  );
  const widens = found.length === 0 && path.startsWith('src/');
  return widens ? testsFor(files, dirname(path), importsOf) : found;
}

/** Returns the files directly in the nearest folder above `path` that has any, short of `test/`. */
function filesAround(files: readonly string[], path: string): string[] {
  for (let folder = dirname(path); folder !== 'test'; folder = dirname(folder)) {
    const found = files.filter((file) => dirname(file) === folder);
    if (found.length > 0) return found;
  }
  return [];
}

function mirrorOf(path: string): string {
  return join('test', path.replace(/^(src|test)(\/|$)/, ''));
}

/** Returns a test of whether a file has the name of `path`, in the folder that mirrors it. */
function namesakeTest(path: string): (file: string) => boolean {
  const start = `${mirrorOf(path).replace(/\.\w+$/, '')}.`;
  return (file) => file.startsWith(start);
}

function isWithin(path: string, fileOrFolder: string): boolean {
  return path.startsWith(fileOrFolder) && (path[fileOrFolder.length] ?? '/') === '/';
}
