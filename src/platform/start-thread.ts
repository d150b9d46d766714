import { createRequire } from 'node:module';
import { pathToFileURL } from 'node:url';
import { Worker } from 'node:worker_threads';

/** Most allocations are short-lived, so a large young generation saves garbage collections. */
const resourceLimits = { maxYoungGenerationSizeMb: 192 };

/**
 * Starts a worker thread. A TypeScript entry point, used only in tests, is compiled on load.
 *
 * The thread inherits Node's options, which module loaders need, and imports `entry` from a `data:`
 * module: Node rejects a file as the entry point under `--input-type`. Filtering `execArgv` would
 * miss NODE_OPTIONS, and Node rejects an explicit list that has V8 or process-wide options.
 */
export function startThread(entry: URL): Worker {
  const url = JSON.stringify(entry.href);
  const source = entry.pathname.endsWith('.ts')
    ? `(await import(${JSON.stringify(compiler().href)})).register(); await import(${url});`
    : `import ${url};`;
  const bootstrap = new URL(`data:text/javascript,${encodeURIComponent(source)}`);
  return new Worker(bootstrap, { resourceLimits });
}

function compiler(): URL {
  const resolved = createRequire(import.meta.url).resolve('tsx/esm/api');
  return pathToFileURL(resolved.replace(/\.cjs$/, '.mjs'));
}
