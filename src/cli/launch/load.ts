/** Loads the bundled program, which is one script so that V8 can cache its compiled code. */
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import { cacheFolder } from '../../platform/cache-folder.ts';
import { CachedScript } from '../../platform/code-cache.ts';
import { importModule } from '../../platform/import-module.ts';

type Program = typeof import('./program.ts');

/** Runs the script, whose value is a function that `scripts/build/program-script.ts` declares. */
export function loadProgram(): { program: Program; compiled: CachedScript } {
  const url = new URL('../lib/program.js', import.meta.url);
  const compiled = new CachedScript(fileURLToPath(url), cacheFolder('code'));
  const program = compiled.script.runInThisContext()(createRequire(url), url.href, importModule);
  return { program, compiled };
}
