/** Collects the licences of the libraries in a browser bundle, which every page must carry. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const PACKAGE = /^.*node_modules[\\/]((?:@[^\\/]+[\\/])?[^\\/]+)/;

/** Returns a comment with the licence of each package that one of `files` belongs to. */
export function licenceComment(files: readonly string[]): string {
  const notices = new Map<string, string>();
  for (const file of files) {
    const [folder, name] = PACKAGE.exec(file) ?? [];
    if (folder && name && !notices.has(name)) notices.set(name, licenceOf(folder, file));
  }
  const text = [...notices].map(([name, licence]) => `${name}\n\n${licence.trim()}`).join('\n\n');
  return `/*! Bundled libraries:\n\n${text.replaceAll('*/', '* /')}\n*/\n`;
}

/** Returns a package's licence file, the notice at the top of `file`, or its manifest's terms. */
function licenceOf(folder: string, file: string): string {
  const name = readdirSync(folder).find((each) => /^licen[cs]e/i.test(each));
  if (name) return readFileSync(join(folder, name), 'utf8');
  const [head] = /^(?:\/\/.*\n|\n)*/.exec(readFileSync(file, 'utf8'))!;
  if (head.includes('Copyright')) return head.replace(/^\/\/ ?/gm, '');
  const { license, author } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
  if (typeof license !== 'string' || typeof author !== 'string')
    throw new Error(`${folder}: no licence found`);
  return `By ${author}, under the ${license} licence: https://spdx.org/licenses/${license}.html`;
}
