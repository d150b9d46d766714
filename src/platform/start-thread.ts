import { createRequire } from 'node:module';
import { pathToFileURL } from 'node:url';
import { Worker } from 'node:worker_threads';

/** Most allocations are short-lived, so a large young generation saves garbage collections. */
const resourceLimits = { maxYoungGenerationSizeMb: 192 };

/** Starts a worker thread. A TypeScript entry point, used only in tests, is compiled on load. */
export function startThread(entry: URL): Worker {
  if (!entry.pathname.endsWith('.ts')) return new Worker(entry, { resourceLimits });
  const resolved = createRequire(import.meta.url).resolve('tsx/esm/api');
  const compiler = pathToFileURL(resolved.replace(/\.cjs$/, '.mjs')).href;
  const bootstrap = `import('${compiler}').then(({ register }) => {
    register();
    return import('${entry.href}');
  });`;
  return new Worker(bootstrap, { eval: true, resourceLimits });
}
