import { execFileSync } from 'node:child_process';
import { readdirSync, statSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { PGHERD } from './helpers/program.ts';

const ROOT = fileURLToPath(new URL('..', import.meta.url));

/**
 * Rebuilds `dist/` if a source file is newer, because some tests start the built program. It does
 * not check types. `SKIP_BUILD=1` skips the build, for tests that only import the source.
 */
export function compile(): void {
  if (process.env['SKIP_BUILD']) return;
  const compiled = statSync(PGHERD, { throwIfNoEntry: false })?.mtimeMs ?? 0;
  const sources = readdirSync(`${ROOT}src`, { recursive: true, encoding: 'utf8' });
  if (sources.every((name) => statSync(`${ROOT}src/${name}`).mtimeMs < compiled)) return;
  const words = ['tsc', '-p', 'tsconfig.build.json', '--noCheck', '--declaration', 'false'];
  execFileSync('npx', words, { cwd: ROOT, stdio: 'inherit' });
  execFileSync(process.execPath, ['dist/cli/write-assets.js'], { cwd: ROOT, stdio: 'inherit' });
}
