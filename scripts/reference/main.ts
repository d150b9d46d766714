/** `npm run docs`: rewrites the generated pages of docs/reference. */
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { REFERENCE_FOLDER, storedPages } from './folder.ts';
import { referencePages } from './pages.ts';

const pages = referencePages();
for (const file of storedPages('written').keys()) {
  if (pages.has(file)) throw new Error(`${file} has the name of a generated page; rename it`);
}
for (const file of storedPages('generated').keys()) rmSync(join(REFERENCE_FOLDER, file));
for (const [file, text] of pages) writeFileSync(join(REFERENCE_FOLDER, file), text);
process.stdout.write(`wrote ${pages.size} pages to docs/reference\n`);
