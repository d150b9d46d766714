/** npm's `prepare` step. Every `npx pgherd` in a checkout runs it, and needs no new build. */
import { spawnSync } from 'node:child_process';
import { isBuildCurrent } from './freshness.ts';

if (process.env['npm_command'] !== 'exec' || !isBuildCurrent()) {
  process.exitCode = spawnSync('npm run build', { shell: true, stdio: 'inherit' }).status ?? 1;
}
