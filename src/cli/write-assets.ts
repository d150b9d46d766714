/** Writes the browser scripts and the course into `dist/assets`, after the compiler has run. */
import { appendFileSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build, type Plugin } from 'esbuild';
import { ASSETS, ROOT, SCRIPTS } from './assets.ts';
import { licenceComment } from './licences.ts';
import { packCourse } from './play/page.ts';

const root = fileURLToPath(ROOT);

/** Leaves out zod's translations, which would be a tenth of the worker. */
const englishOnly: Plugin = {
  name: 'english-only',
  setup: (bundler) =>
    bundler.onLoad({ filter: /zod.v4.locales.index\.js$/ }, () => ({
      contents: "export { default as en } from './en.js';",
    })),
};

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
