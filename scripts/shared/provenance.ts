/** The version, commit and host that a report describes. */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { availableParallelism, cpus } from 'node:os';
import { ROOT } from '../../src/platform/assets.ts';

export const VERSION: string = JSON.parse(
  readFileSync(new URL('package.json', ROOT), 'utf8'),
).version;

export const HOST: string = [
  cpus()[0]?.model.trim(),
  `${availableParallelism()} cores`,
  `Node ${process.versions.node}`,
].join(', ');

/** Returns the abbreviated commit of a revision, or `unknown` if `cwd` has no such commit. */
export function currentCommit(cwd: string | URL = ROOT, revision = 'HEAD'): string {
  const words = ['rev-parse', '--verify', '--short=8', `${revision}^{commit}`];
  const { status, stdout } = spawnSync('git', words, { cwd });
  return status === 0 ? String(stdout).trim() : 'unknown';
}

/** Returns the line below a report's title. */
export function provenance(): string {
  return `pgherd ${VERSION}, commit ${currentCommit()}.`;
}
