/** Compiles the modules of `src` into `dist`, without checking their types. */
import { copyFileSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { transform } from 'esbuild';
import { CHECKOUT, entriesOf, modifiedAt } from './freshness.ts';

const TSCONFIG = readFileSync(`${CHECKOUT}tsconfig.json`, 'utf8');

/** A relative import or export in esbuild's output, up to the extension of its module. */
const RELATIVE_IMPORT = /(\b(?:from |import |import\(\s*)"\.\.?\/[^"]+)\.ts"/g;

/** Returns a module's path in `dist`. */
const outputOf = (name: string): string => name.replace(/\.ts$/, '.js');

/** Compiles each module that has changed since it was last compiled. */
export async function compileModules(): Promise<void> {
  const configuredAt = Math.max(
    modifiedAt('tsconfig.json'),
    modifiedAt('scripts/build/modules.ts'),
  );
  const isStale = (name: string): boolean =>
    modifiedAt(`dist/${outputOf(name)}`) <= Math.max(configuredAt, modifiedAt(`src/${name}`));
  const names = entriesOf('src').filter((name) => /(?<!\.d)\.(?:ts|json)$/.test(name));
  const write = async (name: string): Promise<void> => {
    const path = `${CHECKOUT}dist/${outputOf(name)}`;
    mkdirSync(dirname(path), { recursive: true });
    if (name.endsWith('.json')) copyFileSync(`${CHECKOUT}src/${name}`, path);
    else writeFileSync(path, await compiled(`src/${name}`));
  };
  await Promise.all(names.filter(isStale).map(write));
  removeOrphans(names);
}

/** Removes the outputs of the modules that have been deleted since the last compilation. */
function removeOrphans(names: readonly string[]): void {
  const list = 'dist/modules.stamp';
  const before = modifiedAt(list) ? readFileSync(CHECKOUT + list, 'utf8').split('\n') : [];
  const current = new Set(names);
  for (const name of before.filter((each) => !current.has(each)))
    rmSync(`${CHECKOUT}dist/${outputOf(name)}`, { force: true });
  writeFileSync(CHECKOUT + list, names.join('\n'));
}

/** Returns the JavaScript of a TypeScript file in the checkout. */
export async function compiled(sourcefile: string): Promise<string> {
  const { code } = await transform(readFileSync(CHECKOUT + sourcefile), {
    loader: 'ts',
    target: 'node26',
    supported: { 'import-attributes': true },
    charset: 'utf8',
    sourcefile,
    tsconfigRaw: TSCONFIG,
  });
  return code.replace(RELATIVE_IMPORT, '$1.js"');
}
