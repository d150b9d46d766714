/**
 * Bundles the compiled modules into the command line and the library, in `dist/bin` and `dist/lib`.
 * Loading more than a thousand modules instead would more than double the time to start.
 */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire, isBuiltin } from 'node:module';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type BuildOptions, build, type Plugin } from 'esbuild';
import { ROOT } from '../../src/platform/assets.ts';
import { englishOnly } from './english-only.ts';
import { licenceComment } from './licences.ts';
import { writeProgramScript } from './program-script.ts';
import { settledFields } from './settled-fields.ts';

const root = fileURLToPath(ROOT);

/** By output path in `dist`. Every output is one folder deep, as `ROOT` expects. */
const ENTRY_POINTS = {
  'lib/index': 'dist/index.js',
  'lib/plans': 'dist/plans.js',
  'lib/serve': 'dist/serve/index.js',
  'lib/testing': 'dist/testing/index.js',
  // The code that starts these threads looks for them in its own folder.
  'lib/pglite-worker': 'dist/sql/planner/pglite-worker.js',
  'lib/database-worker': 'dist/sql/planner/steps/database-worker.js',
};

/**
 * Turns `require` of one of Node's modules in a CommonJS library into an import. Defining `require`
 * in every chunk instead would keep the library from running in a browser.
 */
const importNodeModules: Plugin = {
  name: 'import-node-modules',
  setup(bundler) {
    bundler.onResolve({ filter: /^[\w:/]+$/ }, ({ kind, path }) =>
      kind === 'require-call' && isBuiltin(path) ? { path, namespace: 'node-module' } : undefined,
    );
    bundler.onLoad({ filter: /./, namespace: 'node-module' }, ({ path }) => ({
      contents: `import module_ from '${path}'; module.exports = module_;`,
    }));
  },
};

export async function writeBundle(): Promise<void> {
  for (const folder of ['dist/bin', 'dist/lib'])
    rmSync(join(root, folder), { recursive: true, force: true });
  const { dependencies, peerDependencies } = JSON.parse(
    readFileSync(join(root, 'package.json'), 'utf8'),
  );
  const yaml = dirname(createRequire(import.meta.url).resolve('yaml/package.json'));
  const shared = {
    absWorkingDir: root,
    bundle: true,
    platform: 'node',
    target: 'node26',
    // Names are kept for stack traces, and lines are short because Node prints the one that throws.
    minifyWhitespace: true,
    lineLimit: 200,
    // The dependencies load files of their own, and fast-check must be the caller's copy.
    external: Object.keys({ ...dependencies, ...peerDependencies }),
    // Its build for Node requires Node's modules.
    alias: { yaml: join(yaml, 'browser/index.js') },
    plugins: [englishOnly, settledFields],
  } satisfies BuildOptions;
  const [ofProgram, { metafile }] = await Promise.all([
    writeProgramScript(shared),
    build({
      ...shared,
      entryPoints: ENTRY_POINTS,
      outdir: 'dist',
      chunkNames: 'lib/[name]-[hash]',
      splitting: true,
      format: 'esm',
      metafile: true,
      plugins: [importNodeModules, ...shared.plugins],
    }),
  ]);

  const inputs = [...ofProgram, ...Object.keys(metafile.inputs)];
  const libraries = inputs.filter((input) => input.includes('node_modules/'));
  const licences = licenceComment(libraries.map((file) => join(root, file)));
  writeFileSync(join(root, 'dist/lib/LICENSES.txt'), licences);
}
