/** Builds a copy of the library in which a spread does not count as reading a field. */
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { buildSync } from 'esbuild';
import { CHECKOUT } from '../../../scripts/build/freshness.ts';

/** esbuild's helpers for `{...a}` and `{a, ...rest}` copy a recording getter without calling it. */
const SPREADS = [
  /__defNormalProp\((?<to>a\d*), (?<key>prop\d*), (?<from>b\d*)\[prop\d*\]\)/g,
  /(?<to>target\d*)\[(?<key>prop\d*)\] = (?<from>source\d*)\[prop\d*\]/g,
];

const COPY_FIELD = `
function copyField(to, from, key) {
  const field = Object.getOwnPropertyDescriptor(from, key);
  const usual = { enumerable: true, configurable: true, writable: true };
  Object.defineProperty(to, key, field?.get?.isRecording ? field : { ...usual, value: from[key] });
}`;

export interface Bundle {
  readonly library: Pick<typeof import('../../../src/index.ts'), 'loadScenario' | 'simulate'>;
  readonly url: string;
  /** Each line, with the source file that it comes from. */
  readonly lines: readonly { readonly text: string; readonly module: string }[];
}

export async function buildBundle(): Promise<Bundle> {
  let code = buildSync({
    stdin: {
      contents: "export { loadScenario, simulate } from './src/index.ts';",
      resolveDir: CHECKOUT,
    },
    absWorkingDir: CHECKOUT,
    bundle: true,
    write: false,
    format: 'esm',
    platform: 'node',
    packages: 'external',
    supported: { 'object-rest-spread': false },
  }).outputFiles[0].text;
  for (const helper of SPREADS) {
    if (!code.match(helper)) throw new Error(`esbuild no longer writes ${helper}`);
    code = code.replaceAll(helper, 'copyField($<to>, $<from>, $<key>)');
  }

  // The file is inside the checkout, so that it finds the packages.
  const folder = join(CHECKOUT, '.cache');
  const path = join(folder, `key-reads-${process.pid}.mjs`);
  mkdirSync(folder, { recursive: true });
  writeFileSync(path, code + COPY_FIELD);
  const url = pathToFileURL(path).href;
  const library = await import(url).finally(() => rmSync(path));
  let module = '';
  const lines = code.split('\n').map((text) => {
    module = /^\/\/ (src\/\S+)$/.exec(text)?.[1] ?? module;
    return { text, module };
  });
  return { library, url, lines };
}
