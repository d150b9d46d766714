/** Brings `dist/` up to date, as far as the selected test files need it. */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { CHECKOUT, modifiedAt } from '../build/freshness.ts';
import { compileModules } from '../build/modules.ts';

/** Text that shows a use of the bundle or of the pages' assets. */
const USES_PROGRAM = /\bPGHERD\b|dist\/(bin|lib|assets)|\basset\(|reportAssets|--html|playwright/;

/** A vitest plugin. Only a reporter learns the selected files, and `--reporter` keeps this one. */
export const compileFirst = {
  name: 'compile-first',
  configureVitest({ vitest: { config } }) {
    if (!config.reporters.includes(COMPILER)) config.reporters.push(COMPILER);
  },
};

const COMPILER = { onTestRunStart: (selected) => compileFor(selected.map((s) => s.moduleId)) };

async function compileFor(files) {
  if (process.env['SKIP_BUILD']) return;
  const texts = withHelpers(files);
  if (texts.some((text) => USES_PROGRAM.test(text)) || !modifiedAt('dist/program.stamp')) build();
  else await compileModules();
}

/** Builds the command, the library and the pages' assets, unless they are current. */
export function build() {
  const words = ['scripts/build/main.ts', '--program'];
  execFileSync(process.execPath, words, { cwd: CHECKOUT, stdio: 'inherit' });
}

/** Returns the texts of the files, and of all that they import from outside `src/`. */
function withHelpers(files) {
  const paths = new Set(files);
  const texts = [];
  for (const path of paths) {
    texts.push(readFileSync(path, 'utf8'));
    for (const [, name] of texts.at(-1).matchAll(/ from '(\.[^']+\.ts)';$/gm)) {
      const imported = resolve(dirname(path), name);
      if (!imported.startsWith(join(CHECKOUT, 'src')) && existsSync(imported)) paths.add(imported);
    }
  }
  return texts;
}
