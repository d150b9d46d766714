import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { isBuildCurrent } from '../bench/build/freshness.ts';

const ROOT = fileURLToPath(new URL('..', import.meta.url));

/**
 * Rebuilds `dist/` if a source file is newer, because the tests run the built code. It does not
 * check types. With `SKIP_BUILD=1`, nothing is built and the tests import the source.
 */
export function compile(): void {
  if (process.env['SKIP_BUILD'] || isBuildCurrent()) return;
  const npx = (...words) => execFileSync('npx', words, { cwd: ROOT, stdio: 'inherit' });
  npx('tsc', '-p', 'tsconfig.build.json', '--noCheck', '--declaration', 'false');
  npx('tsx', 'bench/build/main.ts', '--no-declarations');
}
