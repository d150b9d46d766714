/**
 * Writes the browser scripts, the course and PGlite's data directory into `dist/assets`, after the
 * compiler has run.
 */
import { appendFileSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { ASSETS, ROOT, SCRIPTS } from '../platform/assets.ts';
import { storeEmptyCluster } from '../sql/planner/empty-cluster.ts';
import { createDatabase } from '../sql/planner/pglite.ts';
import { englishOnly } from './english-only.ts';
import { licenceComment } from './licences.ts';
import { packCourse } from './play/page.ts';

const root = fileURLToPath(ROOT);

const { metafile } = await build({
  absWorkingDir: root,
  entryPoints: SCRIPTS,
  outdir: fileURLToPath(ASSETS),
  bundle: true,
  minify: true,
  format: 'iife',
  target: 'es2022',
  metafile: true,
  plugins: [englishOnly],
});

for (const [output, { inputs }] of Object.entries(metafile.outputs)) {
  if (!output.endsWith('.js')) continue;
  const files = Object.keys(inputs).filter((input) => input.includes('node_modules/'));
  appendFileSync(resolve(root, output), licenceComment(files.map((file) => resolve(root, file))));
}

// Loading the course's scenarios would otherwise be the larger part of starting `pgherd play`.
const course = packCourse(resolve(root, 'scenarios'));
writeFileSync(new URL('course.json', ASSETS), JSON.stringify(course));

await storeEmptyCluster(createDatabase);
