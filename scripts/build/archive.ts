/**
 * `npm run archive [FOLDER]` packs the built package, by default into the checkout. Unlike
 * `npm pack`, it leaves the scripts out of the manifest. An install from git needs `prepare`, but
 * npm warns of that script when it installs an archive, although it never runs it there.
 */
import { execSync } from 'node:child_process';
import { cpSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { CHECKOUT } from './freshness.ts';
import { buildPackage } from './stages.ts';

/** npm packs these without an entry in `files`. */
const ALWAYS_PACKED = ['LICENSE', 'README.md'];

await buildPackage();

const manifest = JSON.parse(readFileSync(`${CHECKOUT}package.json`, 'utf8'));
const { scripts: _scripts, devDependencies: _devDependencies, ...shipped } = manifest;
const [folder] = process.argv.slice(2);
// npm runs a script in the root, and names the user's folder in this variable.
const destination = folder ? resolve(process.env['INIT_CWD'] ?? '', folder) : CHECKOUT;
using copy = mkdtempDisposableSync(join(tmpdir(), 'pgherd-archive-'));
for (const path of [...shipped.files, ...ALWAYS_PACKED])
  cpSync(CHECKOUT + path, join(copy.path, path), { recursive: true });
writeFileSync(join(copy.path, 'package.json'), `${JSON.stringify(shipped, null, 2)}\n`);
const name = execSync('npm pack --loglevel=error', { cwd: copy.path, encoding: 'utf8' }).trim();
cpSync(join(copy.path, name), join(destination, name));
process.stdout.write(`${join(destination, name)}\n`);
