/**
 * Bundles the command line into `dist/bin`, after the compiler has run. Each thread would otherwise
 * load more than a thousand modules, which more than doubles the time to start.
 */
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { ROOT } from '../platform/assets.ts';
import { englishOnly } from './english-only.ts';
import { licenceComment } from './licences.ts';

const root = fileURLToPath(ROOT);
const outdir = join(root, 'dist/bin');

/** Lets the CommonJS libraries in the bundle load Node's modules. */
const REQUIRE = `import { createRequire as requireFrom } from 'node:module';
const require = requireFrom(import.meta.url);`;

rmSync(outdir, { recursive: true, force: true });
const { metafile } = await build({
  absWorkingDir: root,
  entryPoints: {
    main: 'dist/cli/main.js',
    worker: 'dist/workers/worker.js',
    'pglite-worker': 'dist/sql/planner/pglite-worker.js',
  },
  outdir,
  bundle: true,
  splitting: true,
  format: 'esm',
  platform: 'node',
  target: 'node20',
  // These libraries load files of their own, and only some commands need them.
  external: ['@electric-sql/pglite', 'libpg-query', 'pg', 'pg-boss'],
  banner: { js: REQUIRE },
  metafile: true,
  plugins: [englishOnly],
});

const libraries = Object.keys(metafile.inputs).filter((input) => input.includes('node_modules/'));
const licences = licenceComment(libraries.map((file) => join(root, file)));
writeFileSync(join(outdir, 'LICENSES.txt'), licences);
