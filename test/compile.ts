import { execFileSync } from 'node:child_process';
import { readdirSync, statSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { PGHERD } from './helpers/program.ts';

const ROOT = fileURLToPath(new URL('..', import.meta.url));

/**
 * Rebuilds `dist/` if a source file is newer, because the tests run the built code. It does not
 * check types. With `SKIP_BUILD=1`, nothing is built and the tests import the source.
 */
export function compile(): void {
  if (process.env['SKIP_BUILD']) return;
  const compiled = statSync(PGHERD, { throwIfNoEntry: false })?.mtimeMs ?? 0;
  const sources = readdirSync(`${ROOT}src`, { recursive: true, encoding: 'utf8' });
  if (sources.every((name) => statSync(`${ROOT}src/${name}`).mtimeMs < compiled)) return;
  const words = ['tsc', '-p', 'tsconfig.build.json', '--noCheck', '--declaration', 'false'];
  execFileSync('npx', words, { cwd: ROOT, stdio: 'inherit' });
  for (const script of ['write-assets', 'write-program'])
    execFileSync(process.execPath, [`dist/cli/${script}.js`], { cwd: ROOT, stdio: 'inherit' });
}
