/** Finds or makes the builds that are compared. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempDisposableSync, readFileSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { currentCommit } from '../../scripts/shared/provenance.ts';
import { ROOT } from '../../src/platform/assets.ts';
import { isFolder } from '../../src/platform/paths.ts';

export interface Build {
  /** Its commit, or its version if the commit is unknown. */
  readonly name: string;
  readonly folder: string;
  /** The path of the command. */
  readonly main: string;
}

/** The program is enough to simulate, and is built sooner. */
type Stage = 'program' | 'package';

const CHECKOUT = fileURLToPath(ROOT);

export function thisBuild(): Build {
  return buildIn(CHECKOUT);
}

/** Calls `use` with the build in a folder, or with a temporary build of a commit. */
export async function withBuild<Value>(
  wanted: string,
  use: (build: Build) => Promise<Value>,
  stage: Stage = 'package',
): Promise<Value> {
  if (isFolder(wanted)) return use(buildIn(resolve(wanted)));
  const commit = currentCommit(CHECKOUT, wanted);
  if (commit === 'unknown') throw new Error(`${wanted} is neither a commit nor a folder`);
  using folder = mkdtempDisposableSync(join(tmpdir(), 'pgherd-build-'));
  process.stderr.write(`Building ${commit}...\n`);
  buildCommit(commit, folder.path, stage);
  return await use({ ...buildIn(folder.path), name: commit });
}

function buildCommit(commit: string, folder: string, stage: Stage): void {
  const run = (program: string, words: readonly string[], cwd = folder) =>
    execFileSync(program, words, { cwd, stdio: ['ignore', process.stderr, process.stderr] });
  run('git', ['archive', '--output', join(folder, 'source.tar'), commit], CHECKOUT);
  run('tar', ['-xf', 'source.tar']);
  const lockIn = (root: string) => readFileSync(join(root, 'package-lock.json'), 'utf8');
  if (lockIn(folder) === lockIn(CHECKOUT))
    symlinkSync(join(CHECKOUT, 'node_modules'), join(folder, 'node_modules'));
  else run('npm', ['ci', '--silent', '--ignore-scripts']);
  run('npm', ['run', '--silent', 'build', '--', ...(stage === 'program' ? ['--program'] : [])]);
}

function buildIn(folder: string): Build {
  const { version, bin } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
  const main = join(folder, bin.pgherd);
  if (!existsSync(main)) throw new Error(`${main} is missing; run \`npm ci\` in ${folder}`);
  const isCheckout = existsSync(join(folder, '.git'));
  return { name: isCheckout ? currentCommit(folder) : `version ${version}`, folder, main };
}
