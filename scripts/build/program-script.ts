/**
 * Bundles the command line and its simulation threads into one script, `dist/lib/program.js`, and
 * writes the two small modules that load it. A script's code cache can also hold the functions
 * that were compiled while a command ran.
 */
import { createHash } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { type BuildOptions, build, type Plugin } from 'esbuild';
import { CHECKOUT } from './freshness.ts';

/** The script's value is this function, which `src/cli/launch/load.ts` calls. */
const OPENING = '(function(require,programUrl,hostImport){"use strict";const module={};';
const CLOSING = 'return module.exports})\n';

const hostImport: Plugin = {
  name: 'host-import',
  setup: (bundler) =>
    bundler.onLoad({ filter: /[\\/]platform[\\/]import-module\.js$/ }, () => ({
      contents: 'export const importModule = hostImport;',
    })),
};

/** Writes the three files with the `shared` options. Returns the paths of the bundled files. */
export async function writeProgramScript(shared: BuildOptions): Promise<string[]> {
  await build({
    ...shared,
    entryPoints: { main: 'dist/cli/launch/command.js', worker: 'dist/cli/launch/thread.js' },
    outdir: 'dist/bin',
    format: 'esm',
  });
  const { outputFiles, metafile } = await build({
    ...shared,
    entryPoints: ['dist/cli/launch/program.js'],
    format: 'cjs',
    define: { 'import.meta.url': 'programUrl' },
    supported: { 'dynamic-import': false },
    plugins: [hostImport, ...(shared.plugins ?? [])],
    metafile: true,
    write: false,
  });
  const text = asAscii(outputFiles[0]!.text);
  const hash = createHash('sha256').update(text).digest('hex');
  mkdirSync(`${CHECKOUT}dist/lib`, { recursive: true });
  writeFileSync(`${CHECKOUT}dist/lib/program.js`, `// ${hash}\n${OPENING}${text}${CLOSING}`);
  return Object.keys(metafile.inputs);
}

/**
 * Escapes the characters that esbuild leaves in regular expressions and tagged templates. With one
 * of them, V8 would decode and keep the whole source in two bytes for each character. The text of
 * `String.raw` changes, so beyond ASCII it may serve only as a regular expression.
 */
function asAscii(code: string): string {
  const escaped = (unit: string): string => unit.charCodeAt(0).toString(16).padStart(4, '0');
  return code.replace(/[\u0080-\uffff]/g, (unit) => `\\u${escaped(unit)}`);
}
