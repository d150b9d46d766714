/**
 * Module hooks that make tests import `dist/` where they name a file of `src/`. The tests then run
 * the code that ships, which also loads and runs faster than the source.
 */
import { readFileSync } from 'node:fs';
import { type LoadHookSync, type ResolveHookSync, registerHooks } from 'node:module';

const SOURCE = new URL('../../src/', import.meta.url).href;
const DIST = new URL('../../dist/', import.meta.url).href;

const resolve: ResolveHookSync = (specifier, context, next) => {
  const isPath = /^(\.|\/|file:)/.test(specifier);
  const named = isPath ? new URL(specifier, context.parentURL).href : '';
  const isSource = named.startsWith(SOURCE) && named.endsWith('.ts');
  const url = isSource ? `${DIST}${named.slice(SOURCE.length, -'ts'.length)}js` : named;
  return isCompiled(url) ? { url, format: 'module', shortCircuit: true } : next(specifier, context);
};

const load: LoadHookSync = (url, context, next) => {
  if (!isCompiled(url)) return next(url, context);
  return { source: readFileSync(new URL(url)), format: 'module', shortCircuit: true };
};

registerHooks({ resolve, load });

function isCompiled(url: string): boolean {
  return url.startsWith(DIST) && url.endsWith('.js');
}
