/**
 * `npm run check:digests -- COMMIT [SCENARIO...] [--full]` tells whether the bundled scenarios give
 * the same digests here as at COMMIT. The exit status is 1 if a run differs, and 2 for any error.
 */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { parseArgs, promisify } from 'node:util';
import { type Build, thisBuild, withBuild } from '../../bench/commands/builds.ts';
import { bundledScenarios } from '../../src/cli/bundled.ts';
import { counted } from '../../src/kernel/format.ts';
import { ROOT } from '../shared/source.ts';
import { type Digests, differences } from './differences.ts';

/** With this limit on a scenario's recorded run time, all of them take a few minutes. */
const MOST_SECONDS = 3;

const print = (line: string) => process.stdout.write(`${line}\n`);

async function digestsOf({ folder }: Build, seconds: number, names: string[]): Promise<Digests> {
  const program = ['--max-semi-space-size=64', 'scripts/digests/build-digests.ts'];
  const words = [...program, folder, String(seconds), ...names];
  const { stdout } = await promisify(execFile)(process.execPath, words, { cwd: ROOT });
  return JSON.parse(stdout);
}

/** Prints the runs that differ, and returns whether there are none. Each build takes one core. */
async function compareWith(other: Build, asked: string[], seconds: number): Promise<boolean> {
  const builds = [thisBuild(), other];
  const all = builds.flatMap(({ folder }) => [
    ...bundledScenarios(join(folder, 'scenarios')).keys(),
  ]);
  const unknown = asked.filter((name) => !all.includes(name));
  if (unknown.length > 0)
    throw new Error(`no such scenario: ${unknown.join(', ')}; \`pgherd list --all\` names them`);

  const names = [...new Set(asked.length > 0 ? asked : all)];
  process.stderr.write(`Simulating ${counted(names.length, 'scenario')} with both builds...\n`);
  const [here, there] = await Promise.all(builds.map((each) => digestsOf(each, seconds, names)));
  const lines = differences(here, there, other.name);
  for (const line of lines) print(line);

  const runs = Object.values({ ...there, ...here });
  print(`Runs that differ from ${other.name}: ${lines.length} of ${runs.length}.`);
  const cut = runs.filter(({ isCut }) => isCut).length;
  if (cut > 0) print(`Shortened runs: ${cut}. Add --full to compare them to their end.`);
  return lines.length === 0;
}

try {
  const options = { full: { type: 'boolean' } } as const;
  const { values, positionals } = parseArgs({ allowPositionals: true, options });
  const [commit, ...asked] = positionals;
  if (!commit) throw new Error('Give a commit or a built folder: npm run check:digests -- main');
  const seconds = values.full ? Infinity : MOST_SECONDS;
  const isSame = await withBuild(commit, (other) => compareWith(other, asked, seconds), 'program');
  process.exitCode = isSame ? 0 : 1;
} catch (error) {
  process.stderr.write(`${(error as Error).message}\n`);
  process.exitCode = 2;
}
