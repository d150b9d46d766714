/**
 * Compiles the declarations, copies those that the package's entry points need into `dist/types`,
 * and generates those of the metric names and the scenario's keys.
 */
import { exec } from 'node:child_process';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { posix } from 'node:path';
import { promisify } from 'node:util';
import { ROOT } from '../../src/platform/assets.ts';
import { built } from '../shared/built.ts';
import { exactTypes } from './exact-types.ts';

const TYPES = 'dist/types/';

/** The folder in `dist/types` for the declarations of bundled libraries. */
const LIBRARIES = 'libraries/';

/** The modules of bundled libraries that declarations name. Users do not have them installed. */
const LIBRARY_MODULES: Readonly<Record<string, string>> = {
  immer: 'immer/dist/immer.js',
  zod: 'zod/index.js',
  'zod/v4/core': 'zod/v4/core/index.js',
};

/** An import, an export or an `import()` type, with its module. */
const IMPORT = /\b(from |import\(|import )["']([^"'\s]+)["']/g;

const read = (path: string): string => readFileSync(new URL(path, ROOT), 'utf8');

export async function writeDeclarations(): Promise<void> {
  await promisify(exec)('npx tsc -p tsconfig.build.json --noCheck', { cwd: ROOT });
  rmSync(new URL(TYPES, ROOT), { recursive: true, force: true });
  const { exports } = JSON.parse(read('package.json'));
  const entries = Object.values<{ types?: string }>(exports).flatMap(({ types }) => types ?? []);
  const needed = new Set(entries.map((path) => posix.relative(TYPES, path)));
  for (const file of needed) {
    const folder = posix.dirname(file);
    const text = read(originalOf(file)).replace(IMPORT, (whole, keyword: string, name: string) => {
      const library = LIBRARY_MODULES[name];
      if (!library && !/^\.\.?\/.*\.[jt]s$/.test(name)) return whole;
      const module = library ? LIBRARIES + library : posix.join(folder, name);
      needed.add(module.replace(/\.[jt]s$/, '.d.ts'));
      return library ? `${keyword}"./${posix.relative(folder, module)}"` : whole;
    });
    mkdirSync(new URL(TYPES + folder, ROOT), { recursive: true });
    writeFileSync(new URL(TYPES + file, ROOT), text);
  }
  const exact = await exactTypes((path) => built(`${path}.js`));
  writeFileSync(new URL(`${TYPES}scenario/exact-types.d.ts`, ROOT), exact);
}

/** Returns the path that a file of `dist/types` is copied from. */
function originalOf(file: string): string {
  return file.startsWith(LIBRARIES)
    ? `node_modules/${file.slice(LIBRARIES.length)}`
    : `dist/${file}`;
}
