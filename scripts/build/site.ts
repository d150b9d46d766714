/**
 * `npm run site` writes the static site into `dist/website`. `--only SECTION`, which may be
 * repeated, builds only those sections and keeps the other files. `--out DIR` names another folder.
 */
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { formatSeconds } from '../../src/kernel/format.ts';
import { ROOT } from '../../src/platform/assets.ts';
import { dataFile } from '../../src/site/data.ts';
import type { Section, SiteFile } from '../../src/site/section.ts';
import { SECTIONS } from '../../src/site/sections.ts';
import { bundleForBrowser } from './browser-bundle.ts';

const root = fileURLToPath(ROOT);
export const WEBSITE = join(root, 'dist/website');

const withFrame = (names: readonly string[]): string[] => [...new Set(['frame', ...names])];

/** Returns the sections with these names, after the frame that all of them need. */
export function loadSections(names: readonly string[] = Object.keys(SECTIONS)): Promise<Section[]> {
  const load = (name: string) => {
    if (Object.hasOwn(SECTIONS, name)) return SECTIONS[name]!();
    const known = Object.keys(SECTIONS).join(', ');
    throw new Error(`the site has no section "${name}"; its sections are ${known}`);
  };
  return Promise.all(withFrame(names).map(load));
}

/** Writes the sections' scripts, workers, pages and data into the folder `out`. */
export async function writeSite(sections: readonly Section[], out: string): Promise<void> {
  const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const cache = join(root, 'dist/site-cache');
  const write = ({ path, content }: SiteFile) => {
    mkdirSync(dirname(join(out, path)), { recursive: true });
    writeFileSync(join(out, path), content);
  };
  for (const section of sections) {
    for (const [name, entry] of Object.entries(section.scripts ?? {}))
      for (const [extension, content] of await bundleForBrowser(entry))
        write({ path: `assets/${name}${extension}`, content });
    const workers = new Map<string, string>();
    for (const [name, entry] of Object.entries(section.workers ?? {})) {
      workers.set(name, (await bundleForBrowser(entry)).get('.js')!);
      write(dataFile(name, workers.get(name)));
    }
    for (const file of await section.files({ root, version, cache, workers })) write(file);
  }
}

if (resolve(process.argv[1] ?? '') === fileURLToPath(import.meta.url)) {
  const { only, out } = parseArgs({
    options: { only: { type: 'string', multiple: true }, out: { type: 'string' } },
  }).values;
  const names = withFrame(only ?? Object.keys(SECTIONS));
  process.stdout.write('Building the site.\n');
  const sections = await loadSections(names);
  if (!only && !out) rmSync(WEBSITE, { recursive: true, force: true });
  for (const [index, section] of sections.entries()) {
    const started = performance.now();
    process.stdout.write(`  ${index + 1} of ${names.length}: ${names[index]} ... `);
    await writeSite([section], resolve(out ?? WEBSITE));
    process.stdout.write(`${formatSeconds((performance.now() - started) / 1000)}\n`);
  }
  process.stdout.write(`Wrote the site. Open ${join(out ?? 'dist/website', 'index.html')}.\n`);
}
