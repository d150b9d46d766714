/** Bundles the browser scripts of the package and of the site. */
import { relative, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { ROOT } from '../../src/platform/assets.ts';
import { englishOnly } from './english-only.ts';
import { licenceComment } from './licences.ts';
import { plannerLibraries } from './planner-libraries.ts';

const root = fileURLToPath(ROOT);

/** `docs/install.md` names these, and `lib` in `tsconfig.json` lists what all of them have. */
const OLDEST_BROWSERS = ['chrome145', 'edge145', 'firefox144', 'safari26.2'];

/** Several sections of the site name the same worker, which is bundled only once. */
const bundles = new Map<string, ReadonlyMap<string, string>>();

/** Returns an entry point's script with its licences, and its style sheet, by extension. */
export async function bundleForBrowser(entry: string): Promise<ReadonlyMap<string, string>> {
  if (bundles.has(entry)) return bundles.get(entry)!;
  const { outputFiles, metafile } = await build({
    absWorkingDir: root,
    entryPoints: { bundle: entry },
    outdir: root,
    write: false,
    bundle: true,
    minify: true,
    format: 'iife',
    target: OLDEST_BROWSERS,
    metafile: true,
    plugins: [englishOnly, plannerLibraries],
  });
  const outputs = outputFiles.map(({ path, text }): [string, string] => {
    const output = relative(root, path);
    const libraries = Object.keys(metafile.outputs[output]!.inputs)
      .filter((input) => input.includes('node_modules/'))
      .map((input) => resolve(root, input));
    const licences = libraries.length > 0 ? licenceComment(libraries) : '';
    return [output.slice('bundle'.length), text + licences];
  });
  bundles.set(entry, new Map(outputs));
  return bundles.get(entry)!;
}
