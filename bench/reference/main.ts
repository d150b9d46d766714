/** `npm run docs`: rewrites docs/reference. */
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { REFERENCE_FOLDER, referencePages } from './pages.ts';

const pages = referencePages();
rmSync(REFERENCE_FOLDER, { recursive: true, force: true });
mkdirSync(REFERENCE_FOLDER, { recursive: true });
for (const [file, text] of pages) writeFileSync(join(REFERENCE_FOLDER, file), text);
process.stdout.write(`wrote ${pages.size} pages to docs/reference\n`);
