/**
 * `npm run test:for -- [--list] PATH…` runs the nearest test files for a change of some folders or
 * files, for ten minutes at most. With `--list` it only names them.
 */
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { counted } from '../../src/kernel/format.ts';
import { ROOT } from '../shared/source.ts';
import { readDurations } from './durations.ts';
import { testFiles, testsFor } from './files.ts';
import { MOST_SECONDS, selectFor } from './selection.ts';

const print = (line: string) => process.stdout.write(`${line}\n`);

/** Ends the command because of bad input. */
function refuse(message: string): never {
  process.stderr.write(`${message}\n`);
  process.exit(2);
}

/** Returns the paths that the user typed, from the root, and refuses one that has no test file. */
function pathsOfArguments(words: readonly string[]): string[] {
  const files = testFiles();
  // npm runs a script in the root, and names the user's folder in this variable.
  const folder = process.env['INIT_CWD'] ?? process.cwd();
  return words.map((typed) => {
    const path = relative(ROOT, resolve(folder, typed)) || 'test';
    if (path.startsWith('..') || !existsSync(join(ROOT, path)))
      refuse(`${typed} is not in this checkout; give a folder or a file, such as src/ha/patroni`);
    if (testsFor(files, path).length === 0)
      refuse(`No test file mirrors or imports ${path}; give another path, or run npm test`);
    return path;
  });
}

const words = process.argv.slice(2);
const paths = pathsOfArguments(words.filter((word) => word !== '--list'));
if (paths.length === 0) refuse('Give a folder or a file: npm run test:for -- src/ha/patroni');

const { chosen, leftOut, seconds } = selectFor(testFiles(), paths, readDurations());
print(
  `Chose ${counted(chosen.length, 'test file')}, which should take about ${Math.round(seconds)} s.`,
);
const isList = words.includes('--list');
if (isList) for (const file of chosen) print(`  ${file}`);
const vitest = [join(ROOT, 'node_modules/vitest/vitest.mjs'), 'run', ...chosen];
const hasPassed =
  isList || spawnSync(process.execPath, vitest, { cwd: ROOT, stdio: 'inherit' }).status === 0;

if (leftOut.length > 0) {
  const count = counted(leftOut.length, 'test file');
  print(`Left out ${count} to stay within ${MOST_SECONDS} s. Run one with npx vitest run FILE:`);
  for (const file of leftOut) print(`  ${file}`);
}
// A pipe may not have taken all lines yet.
process.stdout.write('', () => process.exit(hasPassed ? 0 : 1));
