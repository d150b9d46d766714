/** The version, commit and host that a report describes. */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { availableParallelism, cpus } from 'node:os';
import { ROOT } from '../src/platform/assets.ts';

export const VERSION: string = JSON.parse(
  readFileSync(new URL('package.json', ROOT), 'utf8'),
).version;

export const HOST: string = [
  cpus()[0]?.model.trim(),
  `${availableParallelism()} cores`,
  `Node ${process.versions.node}`,
].join(', ');

/** Returns the abbreviated commit, or `unknown` outside a git checkout. */
export function currentCommit(): string {
  const { status, stdout } = spawnSync('git', ['rev-parse', '--short=8', 'HEAD'], { cwd: ROOT });
  return status === 0 ? String(stdout).trim() : 'unknown';
}

/** Returns the line below a report's title. */
export function provenance(): string {
  return `pgherd ${VERSION}, commit ${currentCommit()}.`;
}
