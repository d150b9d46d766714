/** Bundles the browser scripts into `dist/assets`; the build runs it after the compiler. */
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { ASSETS, ROOT, SCRIPTS } from './assets.ts';

await build({
  absWorkingDir: fileURLToPath(ROOT),
  entryPoints: SCRIPTS,
  outdir: fileURLToPath(ASSETS),
  bundle: true,
  minify: true,
  format: 'iife',
  target: 'es2022',
});
